using Actors.Sagas;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>
/// Completes the decisions about a job by the one rule of the queue: a job that continues by itself is in the queue, unless it has a
/// driver or waits in the line of its lock.
/// </summary>
internal static class QueueMachine
{
    /// <summary>A sweeper looks at a job after one to two of these, in case another release has taken it out of the queue.</summary>
    private static readonly TimeSpan Backstop = TimeSpan.FromDays(1);

    private static readonly TimeSpan PollMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LockKeptMax = TimeSpan.FromSeconds(10);

    public static bool BelongsInQueue(SagaState job)
    {
        var phase = job.Phase();
        if (phase.HasDriver() || job.AwaitsNotice()) return false;
        return phase.ContinuesByItself();
    }

    /// <summary>Takes the driver from a job that a decision wants to call or to delay in memory, because the silo has no room.</summary>
    /// <param name="context">The context of the decision.</param>
    /// <param name="decision">The decision.</param>
    /// <param name="reason">What the job waits for, if users should see that; otherwise null.</param>
    public static SagaDecision Withhold(DecisionContext context, SagaDecision decision, string? reason)
    {
        var job = decision.Next! with { Driver = null };
        if (decision.Reply.Action is SagaAction.Delay delay) job = job with { RetryAt = context.Now.Latest + delay.For };
        if (reason is not null) job = job with { LastError = job.LastError ?? new SagaError(job.Step, SagaErrorCodes.HeldBack, reason) };
        var withheld = Replace(decision, JobStates.NoteRevision(context.Image, job));
        return withheld with { Reply = withheld.Reply with { Action = SagaAction.None.Instance }, Due = DueChange.In(TimeSpan.Zero) };
    }

    /// <summary>Puts a job back whose attempt has not left, because it has got no slot, permit or lock. That is no attempt.</summary>
    public static SagaDecision PutBack(DecisionContext context, SagaState job, FailedAttempt heldBack)
    {
        var noted = SagaRequests.NoteFailures(job, context.Plan, [heldBack]);
        if (job.Attempts == 0) noted = noted with { LastError = heldBack.ErrorIn(context.Plan) };
        var pause = heldBack.Failure.RetryAfter;
        if (pause > TimeSpan.Zero) return context.Sleep(noted, until: context.Now.Utc + pause);
        return SagaDecisions.Write(context.Image, noted with { Driver = null }, SagaAction.None.Instance, DueChange.In(TimeSpan.Zero));
    }

    /// <summary>Gives up the lock of a job whose class is paused. Other classes, sagas and processes can share that lock.</summary>
    public static SagaDecision YieldLock(SagaDecision decision) => Replace(decision, SagaHolds.MakeWay(decision.Next!));

    /// <summary>Gives the job of a decision its place and its due time.</summary>
    public static SagaDecision Place(DecisionContext context, SagaDecision decision, QueueRoute route)
    {
        var job = decision.Next!;
        var before = context.Saga?.Job?.Place;
        var place = new QueuePlace(TimeOf(context, job, route))
        {
            IsInLane = route.HasLanes,
            Lock = route.Lock,
            HasChangedLane = before is not null && (before.HasChangedLane || before.Lock != route.Lock),
        };
        var placed = Replace(decision, job with { Job = job.Job! with { Place = place, IsQueued = false } });
        if (!SagaDuties.Any(job)) return placed with { Due = DueOf(job, place.At - context.Now.Utc, route) };
        return decision.Due.Changes ? placed : placed with { Due = DueChange.In(TimeSpan.Zero) };
    }

    /// <summary>Takes the job of a decision out of the queue. It no longer waits for a limit if it has a driver.</summary>
    public static SagaDecision Remove(SagaDecision decision)
    {
        var job = decision.Next!;
        var endsPostponement = job.LastError?.Code == JobPlan.PostponedCode && job.Phase().HasDriver();
        var showsWait = endsPostponement || job.LastError?.Code == SagaErrorCodes.HeldBack;
        if (job.Job is { Place: null, IsQueued: false } && !showsWait) return decision;
        if (showsWait) job = job with { LastError = null };
        return Replace(decision, job with { Job = job.Job! with { Place = null, IsQueued = false } });
    }

    private static SagaDecision Replace(SagaDecision decision, SagaState job)
        => decision with { Next = job, Reply = decision.Reply with { Image = decision.Reply.Image with { State = job } } };

    private static DateTimeOffset TimeOf(DecisionContext context, SagaState job, QueueRoute route)
    {
        var now = context.Now.Utc;
        if (job.RetryAt is { } retry) return retry;

        // This build has the class and cannot read the input. It would pull the job again at once.
        if (job.Phase() == SagaPhase.AwaitingBuild && route.HasClass) return now + context.Options.WaitPeriod;

        // A job that was interrupted or put back keeps its place. One that an operator retries has only waited since then.
        var before = context.Saga;
        var isRetried = before is not null && before.LastAction != job.LastAction;
        var hasPlace = before is { Job.Place: not null, RetryAt: null };
        var firstDue = job.DueAt ?? job.StartedAt;
        var since = isRetried || hasPlace ? now : firstDue;
        DateTimeOffset?[] times = [since, before?.Job?.Place?.At, now];
        return times.Min()!.Value;
    }

    private static DueChange DueOf(SagaState job, TimeSpan untilPlace, QueueRoute route)
    {
        var ahead = untilPlace > TimeSpan.Zero ? untilPlace : TimeSpan.Zero;

        // Others wait for the lock of a job, so it must not retry behind a backlog. The sweeper's take-over gives it its first place back.
        var hasLock = SagaHolds.Live(job).Any();
        if (hasLock && job.RetryAt is not null) return DueChange.In(ahead);

        // No silo pulls the job if its class is paused meanwhile, so a sweeper must make it give up the lock.
        if (hasLock && route.IsPulled) return DueChange.In(LockKeptMax);

        // The jobs of a backlog must not become due together.
        var spread = TimeSpan.FromTicks((long)((ulong)job.Start % (ulong)Backstop.Ticks));
        if (route.IsPulled) return DueChange.In(ahead + Backstop + spread);
        if (ahead > TimeSpan.Zero) return DueChange.In(ahead);
        if (hasLock) return DueChange.In(PollMin);

        // The longer a job has waited, the less often a sweeper offers it to a silo.
        var waited = -untilPlace;
        return DueChange.In(TimeSpan.FromTicks(Math.Clamp(waited.Ticks / 4, PollMin.Ticks, PollMax.Ticks)));
    }
}

/// <summary>What this silo knows about how a job leaves the queue.</summary>
/// <param name="IsPulled">Whether the store can scan the queue. Otherwise sweepers wake the job.</param>
/// <param name="HasClass">Whether this build has the job's class.</param>
/// <param name="HasLanes">Whether that class has a Hold, or may have one.</param>
/// <param name="Lock">The lock that must have room for the job, or null.</param>
internal readonly record struct QueueRoute(bool IsPulled, bool HasClass, bool HasLanes, string? Lock);
