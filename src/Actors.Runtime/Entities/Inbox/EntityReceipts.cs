using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Commands;
using Actors.Erasure;
using Actors.Records;
using Actors.Storage;

namespace Actors.Entities;

/// <summary>Writes the replies to commands as receipts, and reads them.</summary>
internal static class EntityReceipts
{
    private const string Repeated = "This is the stored reply to the first request with this id. Use a new request id to try again.";

    /// <summary>Makes a decision write exactly if its reply needs a receipt or has changed something that must stay.</summary>
    internal static Decision<EntityState, CommandReply> Settle(
        CommandCall call, Decision<EntityState, CommandReply> decision, RecordImage<EntityState> image, TimeSpan retention, Moment now)
    {
        // A write would store a receipt, and the retry would get the stored refusal. So a refusal that is retried writes nothing.
        if (IsRetriedRefusal(call, decision.Reply)) return Decide.Keep<EntityState, CommandReply>(decision.Reply);
        if (decision.Writes || !IsFinal(call, decision.Reply)) return decision;
        return EntityMachine.WriteReceipt(image, decision.Reply, retention, now);
    }

    /// <summary>A refusal that is retried gets no receipt, so each retry would store its state and its events again.</summary>
    /// <exception cref="InvalidOperationException">Such a refusal has a state or an event. That is a mistake of the handler.</exception>
    internal static void RequireStorable(CommandCall call, Decision<EntityState, CommandReply> decision, EntityState? before)
    {
        if (!decision.Writes || !IsRetriedRefusal(call, decision.Reply)) return;
        if (decision.Events.IsEmpty && ReferenceEquals(decision.Next?.State, before?.State)) return;
        throw new InvalidOperationException(
            $"The handler has refused '{call.Command}' with Recording or Emit. Neither can be stored, because this sender retries after "
            + "a refusal, as sends, the outbox and subscriptions do. Return Update(...) with a reply that says no.");
    }

    /// <summary>Whether the request of a receipt has changed something. A refused or barred request has not.</summary>
    internal static bool HasChanged(StoredReceipt receipt)
        => Read(receipt with { BodyHash = default }) is CommandReply.Done { Unchanged: false };

    /// <summary>
    /// Refuses a request whose id has the receipt of other values. It may still be a repeat: a hash cannot be upgraded as its command was.
    /// </summary>
    internal static Refusal RefuseReuse(string requestId, StoredReceipt receipt)
    {
        var outcome = Read(receipt) is CommandReply.Done
            ? "that request was executed. If this one repeats it, for example after the command's type has changed, do not send it again. "
                + "Only a different request needs another id."
            : "that request was refused. Use a new id to try again.";
        var detail = $"The request id '{requestId}' was already used with another body, and {outcome}";
        return new Refusal(ActorsErrorCode.RequestIdReused, detail);
    }

    /// <summary>The receipt that bars a request: it is refused if it arrives later.</summary>
    internal static NewReceipt Bar(string requestId, TimeSpan retention) => new(
        requestId,
        RequestIdentity.AnyBody,
        Write(new CommandReply.Refused(new Refusal(
            ActorsErrorCode.AlreadyUndone, $"The request '{requestId}' was undone before it arrived, so it is never executed."))),
        retention);

    internal static string Write(CommandReply reply) => StateJson.Write(StoredReplyOf(reply));

    internal static string WriteOfTenant(CommandReply reply) => StateJson.Write(StoredReplyOf(reply) with { IsOfTenant = true });

    /// <summary>Whether a tenant has chosen the receipt's request id. The receipt does not say which one.</summary>
    internal static bool IsOfTenant(StoredReceipt receipt) => StateJson.Read<StoredReply>(receipt.Reply).IsOfTenant;

    internal static CommandReply Read(StoredReceipt receipt)
    {
        if (receipt.BodyHash == RequestIdentity.PurgedBody) return PurgedReceipts.Repeat;
        var stored = StateJson.Read<StoredReply>(receipt.Reply);
        if (stored.Body is { } body) return new CommandReply.Done(body, stored.Version, Replayed: true, stored.Unchanged);
        return new CommandReply.Refused(new Refusal(stored.Code, $"{stored.Detail} {Repeated}")
        {
            Reason = stored.Reason,
            Facts = stored.Facts ?? ImmutableDictionary<string, string>.Empty,
        });
    }

    private static StoredReply StoredReplyOf(CommandReply reply) => reply switch
    {
        CommandReply.Done done => new StoredReply { Body = done.Body, Version = done.Version, Unchanged = done.Unchanged },
        CommandReply.Refused refused => new StoredReply
        {
            Code = refused.Refusal.Code,
            Detail = refused.Refusal.Detail,
            Reason = refused.Refusal.Reason,
            Facts = refused.Refusal.Facts is { IsEmpty: false } facts ? facts : null,
        },
        _ => throw new InvalidOperationException($"A {reply.GetType().Name} cannot be stored as a receipt."),
    };

    /// <summary>
    /// Whether the reply must be stored although it changes nothing. Another attempt of the request may still be under way, and must never
    /// be executed. This applies to final refusals, and to every success of a call that asks for a receipt.
    /// </summary>
    private static bool IsFinal(CommandCall call, CommandReply reply)
    {
        if (call.RequestId is null) return false;
        if (reply is not CommandReply.Refused refused) return AsksForReceipt(call);
        return refused.Refusal.Code.Decides() && !call.Retries(refused.Refusal);
    }

    private static bool AsksForReceipt(CommandCall call) => call.KeepsReply || call.ReceiptRetention is not null;

    /// <summary>Whether the reply is a refusal after which the caller retries the request under the same id.</summary>
    private static bool IsRetriedRefusal(CommandCall call, CommandReply reply)
        => call.RequestId is not null && reply is CommandReply.Refused refused && call.Retries(refused.Refusal);

    private sealed record StoredReply
    {
        public string? Body { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public long Version { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Unchanged { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public ActorsErrorCode Code { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsOfTenant { get; init; }

        public string? Detail { get; init; }

        public string? Reason { get; init; }

        public ImmutableDictionary<string, string>? Facts { get; init; }
    }
}
