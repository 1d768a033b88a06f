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

    /// <summary>What tells a repeat of the request from other requests; null if it has no request id.</summary>
    internal static RequestIdentity<CommandReply>? IdentityOf(CommandCall call, TimeSpan retention) => call.RequestId is { } id
        ? new RequestIdentity<CommandReply>(
            id,
            HashOf(call),
            retention,
            Write,
            Read)
        : null;

    internal static Guid HashOf(CommandCall call) => RequestIdentity.HashOf(
        call.Undoes is { } undoes ? $"{call.Command}\0{undoes}" : call.Command, call.IgnoresBody ? null : call.Body);

    /// <summary>Makes a decision write exactly if its reply needs a receipt or has changed something that must stay.</summary>
    internal static Decision<EntityState, CommandReply> Settle(
        CommandCall call, Decision<EntityState, CommandReply> decision, RecordImage<EntityState> image, TimeSpan retention, Moment now)
    {
        // A write would store a receipt, and the retry would get the stored refusal. So a refusal that is retried writes nothing.
        if (IsRetriedRefusal(call, decision.Reply)) return Decide.Keep<EntityState, CommandReply>(decision.Reply);
        if (decision.Writes || !IsFinal(call, decision.Reply)) return decision;
        return EntityMachine.WriteReceipt(image, decision.Reply, retention, now);
    }

    /// <summary>
    /// Whether the reply must be stored although it changes nothing. Another attempt of the request may still be under way, and must never be
    /// executed. This applies to final refusals, and to every success of a call that asks for a receipt.
    /// </summary>
    internal static bool IsFinal(CommandCall call, CommandReply reply)
        => call.RequestId is not null
            && (reply as CommandReply.Refused)?.Refusal.Code.Decides() is not false
            && (reply is CommandReply.Refused refused ? !call.Retries(refused.Refusal) : AsksForReceipt(call));

    private static bool AsksForReceipt(CommandCall call) => call.KeepsReply || call.ReceiptRetention is not null;

    /// <summary>Whether the request of a receipt has changed something. A refused or barred request has not.</summary>
    internal static bool HasChanged(StoredReceipt receipt)
        => Read(receipt with { BodyHash = default }) is CommandReply.Done { Unchanged: false };

    /// <summary>Whether the reply is a refusal after which the caller retries the request under the same id.</summary>
    internal static bool IsRetriedRefusal(CommandCall call, CommandReply reply)
        => call.RequestId is not null && reply is CommandReply.Refused refused && call.Retries(refused.Refusal);

    /// <summary>The receipt that bars a request: it is refused if it arrives later.</summary>
    internal static NewReceipt Bar(string requestId, TimeSpan retention) => new(
        requestId,
        RequestIdentity.AnyBody,
        Write(new CommandReply.Refused(new Refusal(
            ActorsErrorCode.AlreadyUndone, $"The request '{requestId}' was undone before it arrived, so it is never executed."))),
        retention);

    internal static string Write(CommandReply reply) => StateJson.Write(reply switch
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
    });

    internal static CommandReply Read(StoredReceipt receipt)
    {
        if (receipt.BodyHash == RequestIdentity.PurgedBody) return PurgedReceipts.Repeat;
        var kept = StateJson.Read<StoredReply>(receipt.Reply);
        return kept.Body is { } body
            ? new CommandReply.Done(body, kept.Version, Replayed: true, kept.Unchanged)
            : new CommandReply.Refused(new Refusal(kept.Code, $"{kept.Detail} {Repeated}")
            {
                Reason = kept.Reason,
                Facts = kept.Facts ?? ImmutableDictionary<string, string>.Empty,
            });
    }

    private sealed record StoredReply
    {
        public string? Body { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public long Version { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Unchanged { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public ActorsErrorCode Code { get; init; }

        public string? Detail { get; init; }

        public string? Reason { get; init; }

        public ImmutableDictionary<string, string>? Facts { get; init; }
    }
}
