using System.Collections.Immutable;
using Actors.Commands;
using Actors.Leases;
using Actors.Records;
using Actors.Storage;

namespace Actors.Entities;

/// <summary>Decides what a due timer, or an operator's action on a timer, does to its entity. Pure.</summary>
internal static class TimerMachine
{
    /// <summary>The tag by which the store finds entities that have a failed timer.</summary>
    internal static readonly string FailedTag = StoredKind.Of(EntityAttribute.KindPrefix).ExtraTag!;

    private const int DetailLengthMax = 300;
    private const int ReasonLengthMax = 500;
    private static readonly string HandlerFailed = WireNames.Of(ActorsErrorCode.HandlerFailed);
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10));

    /// <summary>The names of the timers that are due, in the order in which they fire.</summary>
    internal static ImmutableArray<string> Due(EntityState? state, DateTimeOffset now)
    {
        if (state?.Timers is not { } timers || !state.IsLive(now)) return [];
        return [.. timers.TakeWhile(timer => timer.NextAt <= now).Select(timer => timer.Name)];
    }

    /// <summary>Fires a timer if it is still due. Its removal and its command's effect are one write, so it takes effect once.</summary>
    internal static Decision<EntityState, TimerOutcome> Fire(
        RecordImage<EntityState> image,
        EntityType type,
        string id,
        string name,
        Moment now,
        ISendTargets? targets = null,
        string? trace = null)
    {
        if (FindDue(image.State, name, now.Utc) is not { } timer) return Decide.Keep<EntityState, TimerOutcome>(TimerOutcome.None);
        try
        {
            return Execute(image, type, id, timer, targets, trace, now);
        }
        catch (Exception exception)
        {
            return Fail(image, name, exception, now);
        }
    }

    /// <summary>Records that a due timer's command could not be executed or stored.</summary>
    internal static Decision<EntityState, TimerOutcome> Fail(RecordImage<EntityState> image, string name, Exception exception, Moment now)
    {
        if (FindDue(image.State, name, now.Utc) is not { } timer) return Decide.Keep<EntityState, TimerOutcome>(TimerOutcome.None);
        var (code, detail) = exception switch
        {
            // Without a message, the failure fits into the room that the record keeps for it.
            RecordTooLargeException => (WireNames.Of(ActorsErrorCode.TooLarge), ""),
            _ when HasSecrets(image.State!, timer) => (HandlerFailed, FailureText.WithoutMessage(exception)),
            _ => (HandlerFailed, exception.Message),
        };
        var decision = Fail(image.State!, timer, code, detail, now.Utc);
        return decision with { Reply = decision.Reply with { Exception = exception } };
    }

    /// <summary>Records that this build cannot execute a due timer's command.</summary>
    internal static Decision<EntityState, TimerOutcome> Fail(RecordImage<EntityState> image, string name, Refusal refusal, Moment now)
        => FindDue(image.State, name, now.Utc) is { } timer
            ? Fail(image.State!, timer, refusal, now.Utc)
            : Decide.Keep<EntityState, TimerOutcome>(TimerOutcome.None);

    /// <summary>Returns what is wrong with an action, or null.</summary>
    internal static Refusal? Validate(ActOnTimer action)
    {
        if (action.Verb is not (TimerVerb.Retry or TimerVerb.Cancel))
        {
            return new Refusal(ActorsErrorCode.InvalidRequest, "Unknown timer action. Use 'retry' or 'cancel'.");
        }

        var reason = action.Reason is null ? null : LeaseRules.ValidateText("reason", action.Reason, 0, ReasonLengthMax);
        return Names.Validate("timer name", action.Timer) ?? reason;
    }

    /// <summary>Cancels a timer, or makes a failed one due now.</summary>
    internal static Decision<EntityState, CommandReply> Act(RecordImage<EntityState> image, ActOnTimer action, Moment now)
    {
        if (SendList.Find(image.State?.Sends, action.Timer) is { } send) return SendMachine.Act(image.State!, send, action, now.Utc);
        var state = image.State?.IsLive(now.Utc) is true ? image.State : null;
        if (TimerList.Find(state?.Timers, action.Timer) is not { } timer)
        {
            return Refuse(ActorsErrorCode.NotFound, $"The entity has no timer '{action.Timer}'. It may have fired, or was cancelled.");
        }

        var data = new TimerActionData(timer.Name, timer.Command, action.Reason);
        if (action.Verb == TimerVerb.Cancel) return Write(TimerList.Remove(state!.Timers, timer.Name), new("timer-cancelled", data));
        if (timer.Failure is not { } failure)
        {
            return Refuse(ActorsErrorCode.InvalidRequest, $"The timer '{timer.Name}' has not failed. It fires at {timer.DueAt:u}.");
        }

        return Write(TimerList.Set(state!.Timers, timer with { Failure = failure with { RetryAt = now.Utc } }), new("timer-retried", data));

        Decision<EntityState, CommandReply> Write(ImmutableList<StoredTimer>? timers, RecordEvent audit)
        {
            var (next, due) = (state with { Timers = timers }).DueNext(now.Utc);
            return Decide.Write<EntityState, CommandReply>(
                next, new CommandReply.Done("null", next.Version, Replayed: false), [audit], due);
        }

        static Decision<EntityState, CommandReply> Refuse(ActorsErrorCode code, string detail)
            => Decide.Keep<EntityState, CommandReply>(new CommandReply.Refused(new Refusal(code, detail)));
    }

    /// <summary>Counts one more failed attempt. Only the first one has an event.</summary>
    internal static (TimerFailure Failure, ImmutableArray<RecordEvent> Events) FailureOf(
        StoredTimer timer, string code, string detail, DateTimeOffset now)
    {
        var attempts = (timer.Failure?.Attempts ?? 0) + 1;
        var failure = new TimerFailure(code, FailureText.Shorten(detail, DetailLengthMax), attempts, now + Retries.After(attempts));
        return (failure, attempts == 1 ? [EventOf("timer-failed", timer, code)] : []);
    }

    private static bool HasSecrets(EntityState state, StoredTimer timer)
        => timer.Body.Contains(SecretJson.Member, StringComparison.Ordinal)
            || state.State!.Json.Contains(SecretJson.Member, StringComparison.Ordinal);

    private static StoredTimer? FindDue(EntityState? state, string name, DateTimeOffset now)
    {
        if (TimerList.Find(state?.Timers, name) is not { } timer) return null;
        return timer.NextAt <= now && state!.IsLive(now) ? timer : null;
    }

    private static Decision<EntityState, TimerOutcome> Execute(
        RecordImage<EntityState> image, EntityType type, string id, StoredTimer timer, ISendTargets? targets, string? trace, Moment now)
    {
        var stored = image.State!;
        if (type.Read(timer.Command, timer.Body, out var unread, isStored: true) is not { } command)
        {
            return Fail(stored, timer, unread!, now.Utc);
        }

        var rest = stored with { Timers = TimerList.Remove(stored.Timers, timer.Name) };
        var request = new EntityRequest
        {
            Id = id,
            Command = command,
            Lifetime = type.Lifetime,
            IsShared = type.IsShared,
            Timer = timer,
            Metadata = Metadata.Of(trace, timer.Context),
            Targets = targets,
        };
        var executed = EntityMachine.Handle(image with { State = rest }, live: rest, request, now);
        var refusal = (executed.Reply as CommandReply.Refused)?.Refusal;
        if (refusal is { Code: not ActorsErrorCode.CommandRefused }) return Fail(stored, timer, refusal, now.Utc);

        // The context is that of the timer in this image. It may have been set again since it was found due.
        var emitted = ImmutableArray.CreateRange(executed.Events, one => one with { Metadata = request.Metadata });

        // Nobody gets the reply, so an event tells of a refusal.
        var events = refusal is null ? emitted : emitted.Add(EventOf("timer-refused", timer, refusal.Reason!));
        var outcome = new TimerOutcome(refusal is null ? "done" : "refused", Delay: now.Utc - timer.NextAt);
        var changed = executed.Writes ? executed.Next : rest;
        if (changed?.State is null) return new() { Reply = outcome, Writes = true, Next = changed, Events = events, Due = executed.Due };

        var (next, due) = changed.DueNext(now.Utc);
        return Decide.Write(next, outcome, events, due);
    }

    private static Decision<EntityState, TimerOutcome> Fail(EntityState state, StoredTimer timer, Refusal refusal, DateTimeOffset now)
    {
        var decision = Fail(state, timer, WireNames.Of(refusal.Code), refusal.Detail, now);
        return decision with { Reply = decision.Reply with { Exception = refusal.Thrown } };
    }

    private static Decision<EntityState, TimerOutcome> Fail(
        EntityState state, StoredTimer timer, string code, string detail, DateTimeOffset now)
    {
        var (failure, events) = FailureOf(timer, code, detail, now);
        var (next, due) = (state with { Timers = TimerList.Set(state.Timers, timer with { Failure = failure }) }).DueNext(now);
        var outcome = new TimerOutcome("failed", Delay: now - timer.NextAt) { Failure = failure };
        return Decide.Write(next, outcome, events, due);
    }

    private static RecordEvent EventOf(string type, StoredTimer timer, string code)
        => timer.EventOf(type, new TimerEventData(timer.Name, timer.Command, code));
}

/// <summary>What became of a timer.</summary>
/// <param name="Name">"done", "refused" or "failed"; null if the timer was no longer due.</param>
/// <param name="Delay">How long after its time it has fired.</param>
internal sealed record TimerOutcome(string? Name, TimeSpan Delay)
{
    internal static TimerOutcome None { get; } = new(null, TimeSpan.Zero);

    internal TimerFailure? Failure { get; init; }

    internal Exception? Exception { get; init; }
}

/// <summary>The data of the events "timer-failed" and "timer-refused".</summary>
internal sealed record TimerEventData(string Timer, string Command, string Code);

/// <summary>The data of the events "timer-cancelled" and "timer-retried".</summary>
internal sealed record TimerActionData(string Timer, string Command, string? Reason);
