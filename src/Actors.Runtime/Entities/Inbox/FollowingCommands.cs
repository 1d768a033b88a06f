using System.Collections.Immutable;
using Actors.Commands;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Entities;

/// <summary>
/// Decides the <see cref="CommandCall.Following"/> commands of a batch as one write. Pure. It stops before the first that needs more than
/// a handler's decision, and the caller sends that one alone. See src/Actors.Client/Entities/Reads/README.md.
/// </summary>
/// <param name="first">The call that they follow, which was just executed.</param>
/// <param name="type">The entity's type.</param>
/// <param name="record">The type of its record.</param>
/// <param name="requestOf">Makes the request for the machine.</param>
/// <param name="retention">How long a receipt is kept if its call does not say.</param>
/// <param name="tenant">The caller's tenant, or null.</param>
internal sealed class FollowingCommands(
    CommandCall first,
    EntityType type,
    RecordType<EntityState> record,
    Func<CommandCall, EntityCommand, EntityRequest> requestOf,
    TimeSpan retention,
    string? tenant)
{
    internal Decision<EntityState, CommandReply[]> Execute(RecordImage<EntityState> image, Moment now)
    {
        List<Step> steps = [];
        HashSet<string?> ids = [first.RequestId];
        var length = 0;
        foreach (var call in first.Following ?? [])
        {
            // Sends have a limit, so they must be delivered between commands.
            if (length >= CommandCall.FollowingLengthMax || image.State?.Sends is not null) break;
            if (call.RequestId is not null && !ids.Add(call.RequestId)) break;
            if (TryDecide(call, image, now) is not { } step) break;

            steps.Add(step);
            image = image.After(step.Decision.Next);
            length += step.Length;
        }

        if (steps.Count == 0) return Decide.Keep<EntityState, CommandReply[]>([]);
        return new Decision<EntityState, CommandReply[]>
        {
            Reply = [.. steps.Select(step => step.Decision.Reply)],
            Writes = true,
            Next = image.State,
            Events = [.. steps.SelectMany(step => step.Decision.Events)],
            Due = steps.Select(step => step.Decision.Due).LastOrDefault(due => due.Changes),
            Bars = [.. steps.SelectMany(step => step.Receipts)],
            BarsMayExist = true,
            VersionMin = image.Version,

            // A repeat of one of them must not write its receipt in the same commit.
            CommitsAlone = true,
        };
    }

    private Step? TryDecide(CommandCall call, RecordImage<EntityState> image, Moment now)
    {
        if (!IsPlain(call)) return null;
        var kept = call.RetentionAt(retention);
        var identity = call.RequestId is null ? null : CommandIdentities.Of(call, type, kept, EntityReceipts.Read, tenant);
        if (identity is { Others.IsEmpty: false } && ScopedRequests.TenantOf(call, tenant) is null) return null;
        try
        {
            if (type.Read(call.Command, call.Body, out _, call.IsStored) is not { } command) return null;
            var executed = EntityMachine.Execute(image, requestOf(call, command), now);
            var decision = EntityReceipts.Settle(call, executed, image, kept, now);
            if (!IsFromHandler(decision.Reply)) return null;
            if (!decision.Writes || decision.Next is null) return null;

            // Only the last state is stored, but each must be one that could be.
            var state = RecordWrites.Serialize(record, decision.Next);
            var reply = (identity?.Write ?? EntityReceipts.Write)(decision.Reply);
            var events = decision.Events.Sum(@event => StateJson.WriteWhole(@event.Data, @event.Data.GetType()).Length);
            var receipts = identity?.Ids.Select(id => new NewReceipt(id, identity.BodyHash, reply, kept)) ?? [];
            return new Step(decision, [.. receipts], state.Length + reply.Length + events);
        }
        catch (Exception)
        {
            // The command fails again when it is sent alone, and is reported then.
            return null;
        }
    }

    private static bool IsFromHandler(CommandReply reply)
        => reply is CommandReply.Done or CommandReply.Refused { Refusal.Code: ActorsErrorCode.CommandRefused };

    private static bool IsPlain(CommandCall call)
    {
        if (call.Undoes is not null || call.ReceiptRetention is not null) return false;
        if (LegacyRequests.HasTwoIds(call)) return false;
        return EntityRules.Validate(call) is null;
    }

    private sealed record Step(Decision<EntityState, CommandReply> Decision, ImmutableArray<NewReceipt> Receipts, int Length);
}
