using System.Collections.Immutable;
using Actors.Commands;
using Actors.Feed;
using Actors.Records;

namespace Actors.Entities;

/// <summary>Decides what an attempt of a send, or an operator's action on it, does to its sender. Pure.</summary>
internal static class SendMachine
{
    /// <summary>The code of a send that is no longer tried, because its target might take a repeat for a new request.</summary>
    internal const string TooOld = "send-too-old";

    /// <summary>The reason for which a send ends that was made before its target was purged.</summary>
    internal const string TargetPurged = "target-purged";

    /// <summary>How long a purged entity's row stays. After that time, an earlier send is tried only if an operator has acted.</summary>
    internal static readonly TimeSpan PurgeMemory = DurableCommand.SendRetention;

    private static readonly string Loop = WireNames.Of(ActorsErrorCode.SendLoop);
    private static readonly string[] LastingCodes =
    [
        StoredSend.IdTaken, StoredSend.SignalRefused, WireNames.Of(ActorsErrorCode.SagaInputDiffers), WireNames.Of(ActorsErrorCode.Purged),
    ];

    /// <summary>A failover is no failure of a send. For this long, each sweep repeats a send that has got no answer.</summary>
    internal static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>For an attempt to arrive, and for the clocks of two databases.</summary>
    private static readonly TimeSpan MemoryMargin = TimeSpan.FromHours(1);

    /// <summary>The sends to try now.</summary>
    internal static IEnumerable<StoredSend> Due(EntityState? state, Moment now)
        => now.IsPaused ? [] : SendList.Heads(state?.Sends).Where(send => send.NextAt <= now.Utc);

    /// <summary>Returns why a send must not be tried, or null.</summary>
    /// <param name="send">The send.</param>
    /// <param name="memory">For how long its target recognizes a repeat.</param>
    /// <param name="now">The current time.</param>
    internal static Refusal? ValidateAge(StoredSend send, TimeSpan memory, DateTimeOffset now)
    {
        if (now - send.TriedSince < memory - MemoryMargin) return null;
        var detail = "The target may have forgotten an earlier attempt, so no further one is made. "
            + "Cancel the send if it has taken effect, or else retry it.";
        return new Refusal(ActorsErrorCode.PreconditionFailed, detail) { Reason = TooOld };
    }

    /// <summary>Returns why a target must not execute a command, or null.</summary>
    /// <param name="target">The target's record.</param>
    /// <param name="sentAt">When the send was made; null if the command is no send.</param>
    internal static Refusal? ValidateTarget(EntityState? target, DateTimeOffset? sentAt) => sentAt < target?.PurgedAt
        ? new Refusal(ActorsErrorCode.Purged, "The entity was purged after this send was made.") { Reason = TargetPurged }
        : null;

    /// <summary>
    /// Returns the failure of a start whose saga id was taken, or of a refused signal, unless an operator has retried it. Once the saga is
    /// deleted, another attempt would start or signal a second one.
    /// </summary>
    internal static Refusal? FindLastingFailure(StoredSend send)
    {
        if (send is not { IsRetried: false, Failure: { } failure }) return null;
        var isToSaga = send.Kind.StartsWith($"{GrainTypes.Saga}/", StringComparison.Ordinal);
        if (!isToSaga || !LastingCodes.Contains(failure.Code)) return null;
        return new Refusal(ActorsErrorCode.PreconditionFailed, failure.Detail) { Reason = failure.Code };
    }

    /// <summary>Records the result of an attempt, unless the send has ended meanwhile.</summary>
    /// <param name="image">The sender's record.</param>
    /// <param name="name">The send's name.</param>
    /// <param name="refusal">Null if the send has taken effect.</param>
    /// <param name="now">The current time.</param>
    internal static Decision<EntityState, TimerOutcome> Record(RecordImage<EntityState> image, string name, Refusal? refusal, Moment now)
    {
        var unrecorded = Decide.Keep<EntityState, TimerOutcome>(TimerOutcome.None);
        if (image.State is not { Sends: { } sends } state || SendList.Find(sends, name) is not { } send) return unrecorded;
        var delay = now.Utc - send.NextAt;
        if (refusal is null) return Write(state, SendList.Remove(sends, send, now.Utc), new TimerOutcome("done", delay), [], now.Utc);

        // Had it arrived in time, the purge would have erased its effect. As a failure, it would hold up the sends from after the purge.
        if (refusal is { Code: ActorsErrorCode.Purged, Reason: TargetPurged })
        {
            var cancelled = send.EventOf("timer-cancelled", new TimerActionData(send.Name, send.Command, TargetPurged));
            return Write(state, SendList.Remove(sends, send, now.Utc), new TimerOutcome("refused", delay), [cancelled], now.Utc);
        }

        var isYoung = send.Failure is null && now.Utc - send.TriedSince < Patience;
        if (isYoung && refusal.Code.IsTransient()) return unrecorded;

        var (failure, events) = TimerMachine.FailureOf(send, refusal.Reason ?? WireNames.Of(refusal.Code), refusal.Detail, now.Utc);
        var outcome = new TimerOutcome("failed", delay) { Failure = failure };
        return Write(state, SendList.Replace(sends, send with { Failure = failure, IsRetried = false }), outcome, events, now.Utc);
    }

    /// <summary>Cancels a send, or makes a failed one due now.</summary>
    internal static Decision<EntityState, CommandReply> Act(EntityState state, StoredSend send, ActOnTimer action, DateTimeOffset now)
    {
        CommandReply done = new CommandReply.Done("null", state.Version, Replayed: false);
        var data = new TimerActionData(send.Name, send.Command, action.Reason);
        if (action.Verb == TimerVerb.Cancel)
        {
            return Write(state, SendList.Remove(state.Sends!, send, now), done, [new("timer-cancelled", data)], now);
        }

        if (send.Failure is not { } failure)
        {
            var detail = $"The send '{send.Name}' has not failed. It is under way, or waits for an earlier one to the same target.";
            return Decide.Keep<EntityState, CommandReply>(new CommandReply.Refused(new Refusal(ActorsErrorCode.InvalidRequest, detail)));
        }

        // A retry lifts only the limit that the operator has seen.
        var retried = send with
        {
            Failure = failure with { RetryAt = now },
            IsRetried = LastingCodes.Contains(failure.Code),
            Chain = failure.Code == Loop ? CausalChain.None.OfSend(sends: 1, send.Kind, send.Command) : send.Chain,
            TriedSince = failure.Code == TooOld ? now : send.TriedSince,
        };
        return Write(state, SendList.Replace(state.Sends!, retried), done, [new("timer-retried", data)], now);
    }

    /// <summary>The events of the sends that a purge removes.</summary>
    internal static ImmutableArray<RecordEvent> EventsOfPurge(EntityState? state)
    {
        var cancelled = (state?.Sends ?? []).Select(send => new TimerActionData(send.Name, send.Command, "purged"));
        return [.. cancelled.Select(data => new RecordEvent("timer-cancelled", data))];
    }

    private static Decision<EntityState, TReply> Write<TReply>(
        EntityState state, ImmutableList<StoredSend>? sends, TReply reply, ImmutableArray<RecordEvent> events, DateTimeOffset now)
    {
        if (state.State is null) return EntityMachine.Remove(state, state.Fences, sends, reply, events, now);
        var (next, due) = (state with { Sends = sends }).DueNext(now);
        return Decide.Write(next, reply, events, due);
    }
}
