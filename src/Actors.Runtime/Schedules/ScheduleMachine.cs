using System.Collections.Immutable;
using System.Globalization;
using Actors.Erasure;
using Actors.Records;
using Actors.Storage;

namespace Actors.Schedules;

/// <summary>Decides what requests and time do to a schedule. Pure. The README explains why each occurrence runs once.</summary>
internal static class ScheduleMachine
{
    /// <summary>A run is not tried for longer, so that its saga or receipt still exists to recognize a repeat.</summary>
    internal static readonly TimeSpan RetryMax = TimeSpan.FromHours(23);

    /// <summary>The code of a run that is skipped or waits, because the job or the saga of an earlier one keeps failing.</summary>
    internal const string EarlierRunFails = "earlier-run-fails";

    private const int RunsMax = 20;
    private const int CatchUpMax = 100;
    private const int DetailLengthMax = 500;
    private static readonly Refusal ContextTooLarge = ScheduleRules.Invalid(
        "With the values of this call, the schedule's context would be too large. To remove values, delete the schedule and set it again.");

    private static readonly TimeSpan WaitMax = TimeSpan.FromDays(3650);
    /// <summary>The tenant would adopt the schedule, and its removal would then delete it.</summary>
    private static readonly Refusal OfAllTenants = new(
        ActorsErrorCode.OtherTenant,
        "This schedule belongs to no tenant, so a tenant cannot replace or delete it. Nothing was changed. "
        + "Do that inside ActorsContext.Leave(), or give the tenant's schedule a name of its own, such as '{tenant}-{name}'.");

    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));

    /// <summary>Creates or replaces the schedule, whose times and target are valid.</summary>
    /// <param name="image">The record.</param>
    /// <param name="schedule">The schedule.</param>
    /// <param name="ifVersion">The version that it must have.</param>
    /// <param name="now">The current time.</param>
    /// <param name="sameTarget">A target that is known to be the new one in the form of another build.</param>
    /// <param name="caller">The caller's context, which replaces the stored one unless the schedule keeps that.</param>
    internal static Decision<ScheduleState, ScheduleOutcome> Put(
        RecordImage<ScheduleState> image,
        Schedule schedule,
        long? ifVersion,
        Moment now,
        ScheduleTarget? sameTarget = null,
        ActorsContext? caller = null)
    {
        var stored = image.State;
        if (IsClosedTo(stored, caller)) return Refuse(OfAllTenants);
        if (Merge(KeptContext(stored, schedule, caller), caller) is not { } context) return Refuse(ContextTooLarge);
        DateTimeOffset? registeredAt = schedule.IsRegistered ? stored?.RegisteredAt ?? now.Utc : null;
        schedule = schedule with { IsRegistered = false, KeepsContext = false };
        if (stored?.Schedule == schedule && stored.Context.Equals(context))
        {
            // Who has put it is no change of the schedule, so it gets no version and no event.
            if (stored.RegisteredAt == registeredAt) return Keep();
            return Decide.Write(stored with { RegisteredAt = registeredAt }, new ScheduleOutcome());
        }

        if (ifVersion is { } expected && expected != (stored?.Revision ?? 0)) return RefuseVersion(stored?.Revision ?? 0, expected);

        var next = (stored ?? new ScheduleState { Schedule = schedule, Start = now.Utc, Revision = 0 }) with
        {
            Schedule = schedule,
            Revision = image.VersionAfter(),
            Metadata = Metadata.Of(trace: null, context),
            RegisteredAt = registeredAt,
        };
        if (stored is null) return Write(Continue(next, now.Utc), now, [Audit("schedule-created")], new ScheduleOutcome { Created = true });

        if (!HaveSameTimes(stored.Schedule, schedule)) next = ChangeTimes(next, CatchUp(stored, now.Utc), now.Utc);
        var keepsTarget = stored.Schedule.Target == schedule.Target || stored.Schedule.Target == sameTarget;
        if (next.Pending is null || keepsTarget) return Write(next, now, [Audit("schedule-changed")]);

        // The run was for the former target.
        var ended = GiveUp(next, "The schedule got another target.", now);
        return ended with { Events = ended.Events.Add(Audit("schedule-changed")) };
    }

    internal static Decision<ScheduleState, bool> Delete(RecordImage<ScheduleState> image, ActorsContext? caller = null)
    {
        if (IsClosedTo(image.State, caller)) throw new ActorsException(OfAllTenants);
        if (!image.Exists) return Decide.Keep<ScheduleState, bool>(false);
        return Decide.Remove<ScheduleState, bool>(true, [Audit("schedule-deleted")]);
    }

    /// <summary>Deletes the schedule for a purge, which then erases its earlier events.</summary>
    internal static Decision<ScheduleState, Clearing> Clear(RecordImage<ScheduleState> image)
    {
        if (!image.Exists) return Decide.Keep<ScheduleState, Clearing>(new Clearing());
        var clearing = new Clearing { Version = image.VersionAfter(), Existed = true };
        return Decide.Remove<ScheduleState, Clearing>(clearing, [Audit("schedule-deleted")]);
    }

    /// <summary>Pauses or resumes the schedule, or decides a run.</summary>
    /// <param name="image">The record.</param>
    /// <param name="name">The schedule's name.</param>
    /// <param name="action">The action.</param>
    /// <param name="ended">A saga that is known to have ended.</param>
    /// <param name="now">The current time.</param>
    internal static Decision<ScheduleState, ScheduleOutcome> Act(
        RecordImage<ScheduleState> image, string name, ActOnSchedule action, ScheduledSaga? ended, Moment now)
    {
        if (image.State is not { } state) return Refuse(NotFound(name));
        if (action.Verb == ScheduleVerb.Run) return RunNow(state, $"{name}-now-{image.VersionAfter()}", action, ended, now);

        // Written even if nothing changes, so that a repeat has a receipt and cannot undo a later action.
        var pauses = action.Verb == ScheduleVerb.Pause;
        if (pauses == state.IsPaused) return Decide.Write(state, new ScheduleOutcome());

        var next = state with { IsPaused = pauses, Reason = null, Revision = image.VersionAfter() };
        if (!pauses) return Write(Continue(next, now.Utc), now, [Audit("schedule-resumed", action.Reason)]);

        var missed = CatchUp(state, now.Utc).Missed + (state.NextAt <= now.Utc ? 1 : 0);
        var paused = WithoutWaitingRun(next) with { Reason = action.Reason, NextAt = null, NextLocal = null, Missed = missed };
        return Write(paused, now, [Audit("schedule-paused", action.Reason)]);
    }

    /// <summary>Handles a due row: decides a run for a due occurrence, gives up an old run, or corrects the due time.</summary>
    /// <param name="image">The record.</param>
    /// <param name="name">The schedule's name.</param>
    /// <param name="ended">A saga that is known to have ended.</param>
    /// <param name="now">The current time.</param>
    /// <param name="failing">A saga that has not ended because it fails.</param>
    internal static Decision<ScheduleState, ScheduleOutcome> Wake(
        RecordImage<ScheduleState> image, string name, ScheduledSaga? ended, Moment now, FailingSaga? failing = null)
    {
        if (image.State is not { } state) return Keep();
        if (!(state.DueAt <= now.Utc)) return Write(state, now, []);
        if (state.Pending is { } pending)
        {
            // The write keeps a replaced activation from sending a run that has ended.
            return now.Utc - pending.Since > RetryMax
                ? GiveUp(state, $"It was given up after {RetryMax.TotalHours} hours.", now)
                : Decide.Write(state, Send(state));
        }

        if (Timetable.Read(state.Schedule, state.Start, out var refusal) is not { } timetable) return Wait(state, name, refusal!, now);
        var due = CatchUp(state, now.Utc, kept: state.Schedule.CatchUp ? CatchUpMax : 1);
        var (dueAt, missed) = (due.NextAt!.Value, due.Missed);
        var run = NewRun(state, IdOf(name, dueAt), dueAt) with { Missed = missed };
        ImmutableArray<RecordEvent> events = missed > 0 ? [EventOf("schedule-runs-missed", run)] : [];
        var advanced = state.MoveTo(timetable.After(dueAt, due.NextLocal), timetable) with { Missed = 0 };
        if (FindOverlap(state, ended) is not { } busy) return Begin(advanced, run, now, events) with { Due = DueChange.Keep };
        if (failing is not null && failing.Saga == state.LastSaga) busy = busy with { Reason = EarlierRunFails, Detail = failing.Detail };
        if (state.Schedule.CatchUp) return WaitForSaga(due, WithRefusal(run with { Status = ScheduleRunStatus.Waiting }, busy));

        var skipped = WithRefusal(run with { Status = ScheduleRunStatus.Skipped }, busy);
        var outcome = new ScheduleOutcome { Ended = skipped };
        return Write(Add(advanced, skipped), now, events.Add(EventOf("schedule-run-skipped", skipped)), outcome);
    }

    /// <summary>Handles a due row while no silo registers the schedule. Its occurrence stays due, as during downtime.</summary>
    internal static Decision<ScheduleState, ScheduleOutcome> AwaitRegistration(RecordImage<ScheduleState> image, Moment now)
    {
        if (image.State is not { } state) return Keep();
        if (!(state.DueAt <= now.Utc)) return Write(state, now, []);

        // A short gap, as in a deployment, delays the run little. A schedule that was removed for good costs one write a minute.
        var lateness = now.Utc - state.DueAt.Value;
        var delay = TimeSpan.FromTicks(Math.Clamp(lateness.Ticks, TimeSpan.TicksPerSecond, Retries.Max.Ticks));
        return Decide.Write(state, new ScheduleOutcome(), due: DueChange.In(delay));
    }

    /// <summary>Records the result of an attempt, unless the run has ended otherwise.</summary>
    internal static Decision<ScheduleState, ScheduleOutcome> Record(
        RecordImage<ScheduleState> image, string runId, AttemptResult result, Moment now)
    {
        if (image.State is not { Pending: { } pending, Runs: [var run, ..] } state || run.Id != runId) return Keep();
        if (result.Refusal is not { } refusal)
        {
            return End(state, run with { Status = ScheduleRunStatus.Done, Code = null, Detail = null }, now);
        }

        if (result.IsFinal) return End(state, WithRefusal(run with { Status = ScheduleRunStatus.Failed }, refusal), now);

        var attempts = pending.Attempts + 1;
        var retry = pending with { Attempts = attempts, AttemptAt = now.Utc + Retries.After(attempts) };
        return Write(state with { Pending = retry, Runs = state.Runs.SetItem(0, WithRefusal(run, refusal)) }, now, []);
    }

    internal static Refusal NotFound(string name) => new(ActorsErrorCode.NotFound, $"There is no schedule '{name}'.");

    internal static string IdOf(string name, DateTimeOffset dueAt)
        => string.Create(CultureInfo.InvariantCulture, $"{name}-{dueAt.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}");

    private static bool HaveSameTimes(Schedule one, Schedule other)
        => one == other with { Target = one.Target, AllowsOverlap = one.AllowsOverlap, Tags = one.Tags, CatchUp = one.CatchUp };

    /// <summary>The occurrence stays due, and is shown as a run that waits until it can be decided.</summary>
    private static Decision<ScheduleState, ScheduleOutcome> WaitForSaga(ScheduleState state, ScheduleRun run)
    {
        var waits = (state.Waits ?? 0) + 1;
        var isReported = state.Runs is [{ Status: ScheduleRunStatus.Waiting, Code: EarlierRunFails }, ..];
        var outcome = new ScheduleOutcome { Blocked = run.Code == EarlierRunFails && !isReported ? run : null };

        // The grain watches the saga. This due time only replaces a watch that was lost.
        return Decide.Write(Add(state, run) with { Waits = waits }, outcome, due: DueChange.In(Retries.After(waits)));
    }

    private static ScheduleState WithoutWaitingRun(ScheduleState state)
        => state with { Runs = state.Runs.RemoveAll(run => run.Status == ScheduleRunStatus.Waiting), Waits = null };

    /// <summary>Moves on to the last occurrences that are due, and counts those before them.</summary>
    private static ScheduleState CatchUp(ScheduleState state, DateTimeOffset now, int kept = 1)
    {
        if (!(state.NextAt <= now) || Timetable.Read(state.Schedule, state.Start, out _) is not { } timetable) return state;
        var (next, missed) = timetable.CatchUp(state.NextAt.Value, now, state.NextLocal, kept);
        if (missed == 0) return state;
        return state.MoveTo(next, timetable) with { Missed = Math.Min(state.Missed + missed, Timetable.MissedMax) };
    }

    /// <summary>What is already due by the former times still runs, or is counted.</summary>
    private static ScheduleState ChangeTimes(ScheduleState state, ScheduleState former, DateTimeOffset now)
    {
        // Another end must not shift an interval.
        var isOnlyEnd = HaveSameTimes(former.Schedule with { EndsAt = state.Schedule.EndsAt }, state.Schedule);
        var changed = state with { NextAt = former.NextAt, NextLocal = former.NextLocal, Missed = former.Missed };
        if (!isOnlyEnd) changed = changed with { Start = now, NextLocal = null };
        return state.IsPaused || state.NextAt <= now ? changed : Continue(changed, now);
    }

    /// <summary>Continues with the first occurrence after now. If this silo cannot read the times, the next sweep shows that.</summary>
    private static ScheduleState Continue(ScheduleState state, DateTimeOffset now)
        => Timetable.Read(state.Schedule, state.Start, out _) is { } timetable
            ? state.MoveTo(timetable.After(now), timetable)
            : state with { NextAt = now, NextLocal = null };

    /// <summary>
    /// This silo lacks the time zone. The occurrence stays due, and is shown as a run that has failed until it can be decided.
    /// </summary>
    private static Decision<ScheduleState, ScheduleOutcome> Wait(ScheduleState state, string name, Refusal refusal, Moment now)
    {
        var dueAt = state.NextAt!.Value;
        var run = WithRefusal(NewRun(state, IdOf(name, dueAt), dueAt) with { Status = ScheduleRunStatus.Failed }, refusal);
        var due = DueChange.In(Retries.Max);
        if (state.Runs.FirstOrDefault() == run) return Decide.Write(state, new ScheduleOutcome(), due: due);
        return Decide.Write(Add(state, run), new ScheduleOutcome { Ended = run }, [EventOf("schedule-run-failed", run)], due);
    }

    private static Decision<ScheduleState, ScheduleOutcome> RunNow(
        ScheduleState state, string id, ActOnSchedule action, ScheduledSaga? ended, Moment now)
    {
        if (state.Pending is not null)
        {
            return Refuse(
                new Refusal(ActorsErrorCode.ScheduleBusy, $"The run '{state.Runs[0].Id}' is pending. Try again when it has ended."));
        }

        if (FindOverlap(state, ended) is { } busy) return Refuse(busy);
        return Begin(state, NewRun(state, id, now.Utc), now, [Audit("schedule-run-requested", action.Reason)]);
    }

    private static Refusal? FindOverlap(ScheduleState state, ScheduledSaga? ended)
    {
        if (state.Schedule.AllowsOverlap || state.LastSaga is not { } last || last == ended) return null;

        var noun = state.Schedule.Target.IsJob ? "job" : "saga";
        return new Refusal(
            ActorsErrorCode.ScheduleBusy,
            $"The {noun} '{last.Definition}/{last.Id}' of an earlier run has not ended. Let it end, or allow the schedule to overlap.");
    }

    private static ScheduleRun NewRun(ScheduleState state, string id, DateTimeOffset dueAt)
        => new() { Id = id, DueAt = dueAt, Status = ScheduleRunStatus.Pending, Saga = state.Schedule.Target.Saga };

    /// <summary>The row stays due until the result is recorded, so that a sweep continues after a crash.</summary>
    private static Decision<ScheduleState, ScheduleOutcome> Begin(
        ScheduleState state, ScheduleRun run, Moment now, ImmutableArray<RecordEvent> events)
    {
        var next = Add(state, run) with
        {
            Pending = new PendingRun(now.Utc, now.Utc, Attempts: 0),
            LastSaga = run.Saga is { } definition ? new ScheduledSaga(definition, run.Id) : null,
        };
        return Write(next, now, events, Send(next));
    }

    private static ScheduleOutcome Send(ScheduleState state)
        => new() { Sends = new RunToSend(state.Runs[0], state.Schedule.Target, state.Schedule.Tags, state.Context) };

    /// <summary>Whether a tenant or a visitor meets a schedule that serves all tenants.</summary>
    private static bool IsClosedTo(ScheduleState? stored, ActorsContext? caller)
        => stored is { Context.Tenant: null } && caller?.Caller is { } tenant && tenant != stored.Context.Caller;

    private static Decision<ScheduleState, ScheduleOutcome> GiveUp(ScheduleState state, string why, Moment now)
    {
        var run = state.Runs[0];
        var refusal = new Refusal(ActorsErrorCode.OutcomeUnknown, $"{why} It may have taken effect. {run.Detail}".TrimEnd());
        return End(state, WithRefusal(run with { Status = ScheduleRunStatus.Failed }, refusal), now);
    }

    private static Decision<ScheduleState, ScheduleOutcome> End(ScheduleState state, ScheduleRun run, Moment now)
    {
        ImmutableArray<RecordEvent> events = run.Status == ScheduleRunStatus.Failed ? [EventOf("schedule-run-failed", run)] : [];
        return Write(state with { Pending = null, Runs = state.Runs.SetItem(0, run) }, now, events, new ScheduleOutcome { Ended = run });
    }

    private static ScheduleState Add(ScheduleState state, ScheduleRun run)
    {
        var decided = WithoutWaitingRun(state);
        return decided with { Runs = [run, .. decided.Runs.Where(other => other.Id != run.Id).Take(RunsMax - 1)] };
    }

    private static ScheduleRun WithRefusal(ScheduleRun run, Refusal refusal)
        => run with { Code = refusal.Reason ?? WireNames.Of(refusal.Code), Detail = FailureText.Shorten(refusal.Detail, DetailLengthMax) };

    private static Decision<ScheduleState, ScheduleOutcome> Write(
        ScheduleState next, Moment now, ImmutableArray<RecordEvent> events, ScheduleOutcome? outcome = null)
        => Decide.Write(next, outcome ?? new ScheduleOutcome(), events, DueOf(next.DueAt - now.Utc));

    /// <summary>A store takes no due time that is a century away. One that is early is corrected when it comes.</summary>
    private static DueChange DueOf(TimeSpan? wait) => wait is { } some ? DueChange.In(some < WaitMax ? some : WaitMax) : DueChange.Never;

    private static Decision<ScheduleState, ScheduleOutcome> Keep() => Decide.Keep<ScheduleState, ScheduleOutcome>(new ScheduleOutcome());

    private static Decision<ScheduleState, ScheduleOutcome> Refuse(Refusal refusal)
        => Decide.Keep<ScheduleState, ScheduleOutcome>(new ScheduleOutcome { Refusal = refusal });

    private static Decision<ScheduleState, ScheduleOutcome> RefuseVersion(long version, long expected) => Refuse(
        new Refusal(ActorsErrorCode.PreconditionFailed, $"The schedule has version {version}, not {expected}. Read it again.")
            .With("version", version));

    private static RecordEvent Audit(string type, string? reason = null) => new(type, new ScheduleActionData(reason));

    private static RecordEvent EventOf(string type, ScheduleRun run)
        => new(type, new ScheduleRunData(run.Id, run.DueAt, run.Missed, run.Code), IsDue: true);

    /// <summary>A caller without a tenant does not take a schedule from its owner, unless the application registers that name.</summary>
    private static ActorsContext? KeptContext(ScheduleState? stored, Schedule schedule, ActorsContext? caller)
    {
        if (schedule.KeepsContext) return stored?.Context;
        var keepsOwner = stored?.Context.Tenant is not null && caller?.Tenant is null && !schedule.IsRegistered;
        return keepsOwner ? stored!.Context : null;
    }

    /// <summary>Keeps the stored values that the caller lacks. Null if that is too large.</summary>
    private static ActorsContext? Merge(ActorsContext? stored, ActorsContext? caller)
    {
        try
        {
            var kept = stored ?? ActorsContext.Empty;
            return (caller ?? ActorsContext.Empty).Aggregate(kept, (all, entry) => all.With(entry.Key, entry.Value));
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}

/// <summary>What a decision about a schedule has led to.</summary>
internal sealed record ScheduleOutcome
{
    internal Refusal? Refusal { get; init; }

    internal bool Created { get; init; }

    /// <summary>The run to send once the decision is durable.</summary>
    internal RunToSend? Sends { get; init; }

    /// <summary>The run that has ended with this decision.</summary>
    internal ScheduleRun? Ended { get; init; }

    /// <summary>The run that has begun to wait for a failing one with this decision.</summary>
    internal ScheduleRun? Blocked { get; init; }
}

/// <summary>A saga whose attempts fail, or that is stuck.</summary>
/// <param name="Saga">The saga.</param>
/// <param name="Detail">Says that, and what an operator can do.</param>
internal sealed record FailingSaga(ScheduledSaga Saga, string Detail);

/// <summary>A pending run, with the target that it was decided for.</summary>
internal sealed record RunToSend(ScheduleRun Run, ScheduleTarget Target, ImmutableArray<string> Tags, ActorsContext Context);

/// <summary>The result of one attempt of a run.</summary>
/// <param name="Refusal">What went wrong; null if it has succeeded.</param>
/// <param name="IsFinal">Whether another attempt would get the same refusal.</param>
internal sealed record AttemptResult(Refusal? Refusal, bool IsFinal);

/// <summary>The data of the events about operators' actions on a schedule.</summary>
internal sealed record ScheduleActionData(string? Reason);

/// <summary>The data of the events about runs.</summary>
internal sealed record ScheduleRunData(string Run, DateTimeOffset DueAt, int Missed, string? Code);
