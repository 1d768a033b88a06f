using Actors.Erasure;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Decides how sagas start, change their driver and expire.</summary>
internal static class SagaMachine
{
    /// <summary>Starts the saga, or finds the saga that was started before.</summary>
    /// <param name="image">The record.</param>
    /// <param name="plan">The plan of a new saga.</param>
    /// <param name="request">The request, with the input in the form in which it is stored.</param>
    /// <param name="inputHash">The hash of the input as it was sent.</param>
    /// <param name="options">The options.</param>
    /// <param name="process">The current process.</param>
    /// <param name="now">The current time.</param>
    /// <param name="origin">What a new saga keeps of this call.</param>
    public static SagaDecision Start(
        RecordImage<SagaState> image,
        SagaPlan plan,
        StartSaga request,
        string inputHash,
        SagaOptions options,
        string process,
        Moment now,
        SagaOrigin origin)
    {
        if (image.State is { } existing) return RepeatStart(image, existing, inputHash);

        var saga = new SagaState
        {
            Definition = plan.Definition,
            DefinitionVersion = plan.Version,
            PlanHash = plan.Hash,
            Start = origin.DerivedNonce ?? origin.Nonce,
            CallerNonce = origin.DerivedNonce is null ? null : origin.Nonce,
            Input = new JsonText(request.Input),
            InputHash = inputHash,
            Status = SagaStatus.Running,
            Direction = SagaDirection.Forward,
            Cursor = 0,
            DeadlineAt = origin.Deadline is { } computed ? DeadlineOf(computed, now) : now.Latest + plan.Deadline,
            Driver = process,
            CallSince = now.Utc,
            StartedAt = now.Utc,
            UpdatedAt = now.Utc,
            Version = image.VersionAfter(),
            Trace = origin.Trace,
            Tags = request.Tags,
            OwnKeys = origin.OwnKeys,
            Chain = origin.Chain,
            Parent = origin.Parent,
            Recovery = origin.Recovery,
        };
        if (saga.CheckSize(origin.Signal?.Payload ?? "") is { } full) return SagaDecisions.Refuse(image, full);

        saga = SagaPath.Advance(saga, plan).AddHistory(now, "start", "accepted", by: origin.By);
        List<RecordEvent> events = [SagaDecisions.EventOf("saga-started", saga)];
        if (origin.Signal is { } signal)
        {
            events.Add(SagaSignals.EventOf(saga, signal));
            saga = SagaSignals.Add(saga, signal, now, origin.By);
        }

        var arrived = SagaProgress.Arrive(new SagaTurn(image, plan, now), saga, DueChange.In(options.Lease));
        return arrived with { Reply = arrived.Reply with { Created = true }, Events = [.. events, .. arrived.Events] };
    }

    /// <summary>Takes the id of a child that its parent no longer wants, so that a start which arrives late finds it ended.</summary>
    public static SagaDecision Forestall(
        RecordImage<SagaState> image, SagaPlan plan, ParentLink parent, SagaStatus status, Moment now, string? by)
    {
        if (image.Exists) return SagaDecisions.Keep(image);

        const string Detail = "The parent no longer wanted this saga when it was about to start it.";
        var isCancelled = status == SagaStatus.Compensated;
        var error = new SagaError(Step: null, isCancelled ? SagaErrorCodes.Cancelled : SagaErrorCodes.Terminated, Detail);
        var saga = new SagaState
        {
            Definition = plan.Definition,
            DefinitionVersion = plan.Version,
            PlanHash = plan.Hash,
            Start = SagaNonces.OfChild(parent),
            Input = new JsonText("{}"),
            InputHash = SagaState.HashOf("{}"),
            Status = status,
            Direction = isCancelled ? SagaDirection.Backward : SagaDirection.Forward,
            Cursor = 0,
            Cause = isCancelled ? error : null,
            LastError = isCancelled ? null : error,
            CallSince = now.Utc,
            StartedAt = now.Utc,
            UpdatedAt = now.Utc,
            Version = image.VersionAfter(),
            Tags = [SagaFamily.ChildTagOf(parent.Saga.Definition, parent.Saga.Id)],
            Parent = parent with { Report = ChildReport.Ended },
        };
        return SagaDecisions.End(image, saga.AddHistory(now, "start", "skipped", detail: Detail, by: by), status, plan);
    }

    /// <summary>The saga is due but already executed by this activation: moves its due time.</summary>
    public static SagaDecision Renew(RecordImage<SagaState> image, SagaOptions options)
    {
        if (!image.State.Phase().IsReady()) return SagaDecisions.Keep(image);
        return SagaDecisions.Write(image, image.State!, SagaAction.None.Instance, DueChange.In(options.Lease));
    }

    /// <summary>
    /// This activation begins to execute the saga. The previous one may still be alive: this write fences it, and the call under way is
    /// repeated under its request id. A stored delay ends first. If the deadline has passed, the saga compensates instead.
    /// </summary>
    /// <param name="image">The record.</param>
    /// <param name="plan">The saga's plan.</param>
    /// <param name="options">The options.</param>
    /// <param name="process">The current process.</param>
    /// <param name="driverEnded">Whether the process that executed the saga has ended without handing it over.</param>
    /// <param name="now">The current time.</param>
    public static SagaDecision TakeOver(
        RecordImage<SagaState> image, SagaPlan plan, SagaOptions options, string process, bool driverEnded, Moment now)
    {
        var phase = image.State.Phase();
        if (!phase.ContinuesByItself()) return SagaDecisions.Keep(image);

        var saga = image.State!;
        var isNotified = saga.AwaitsNotice() && saga.HasNews;
        var isEarly = saga.RetryAt > now.Utc && !saga.IsLate(now) && !isNotified;
        if (isEarly) return SagaDecisions.Write(image, saga, SagaAction.None.Instance, SagaDecisions.DueAfterDelay(saga, now));

        var turn = new SagaTurn(image, plan, now);
        var lease = DueChange.In(options.Lease);
        var interrupted = SagaRequests.Interrupt(saga);

        // The error of a refusal says that its delay still lasts.
        var isErrorOver = phase == SagaPhase.AwaitingBuild || interrupted.IsAfterRefusal();
        var taken = SagaRequests.StartClock(interrupted, plan, now.Utc) with
        {
            Status = saga.Direction.ActiveStatus(),
            Driver = process,
            TakeOvers = driverEnded ? saga.TakeOvers + 1 : saga.TakeOvers,
            RetryAt = null,
            HasNews = saga.HasNews && !isNotified,
            LastError = isErrorOver ? null : saga.LastError,
        };
        if (taken.IsLate(now)) return SagaCompensation.MissDeadline(turn, taken, lease);
        if (taken.TakeOvers >= options.TakeOversMax) return turn.Stuck(taken, ExplainPoison(taken));
        if (driverEnded) taken = taken.AddHistory(now, "take-over", "accepted", taken.Step);

        // The signal can have arrived while the saga waited for another build.
        var hasSignal = taken.Direction == SagaDirection.Forward && SagaSignals.EndsAttempts(taken, plan.Steps[taken.Cursor]);
        return hasSignal ? SagaProgress.Arrive(turn, taken, lease) : turn.Continue(taken, lease);
    }

    /// <summary>
    /// This activation stops. The next one can continue at once, without waiting for the lease to expire. A stored delay continues.
    /// </summary>
    /// <param name="image">The record.</param>
    /// <param name="mayHaveCalled">Whether this activation may have made a call that the record does not tell of.</param>
    public static SagaDecision HandOver(RecordImage<SagaState> image, bool mayHaveCalled = true)
    {
        if (!image.State.Phase().IsReady()) return SagaDecisions.Keep(image);

        var saga = image.State!;
        var handedOver = Release(saga, mayHaveCalled);
        return SagaDecisions.Write(image, handedOver, SagaAction.None.Instance, DueChange.In(TimeSpan.Zero));
    }

    /// <summary>This activation stops in the middle of a round, some of whose requests had not left.</summary>
    public static SagaDecision HandOver(RecordImage<SagaState> image, SagaPlan plan, IReadOnlyList<SagaAttempt> unsent)
    {
        if (!image.State.Phase().HasDriver()) return HandOver(image);
        var saga = SagaRounds.DoubtAllBut(image.State!, plan, unsent);
        return HandOver(image with { State = saga }, mayHaveCalled: false);
    }

    /// <summary>This build cannot execute the saga, so it waits for another build.</summary>
    public static SagaDecision AwaitBuild(
        RecordImage<SagaState> image, string code, string detail, SagaOptions options, bool mayHaveCalled = true)
    {
        var phase = image.State.Phase();
        if (!phase.ContinuesByItself()) return SagaDecisions.Keep(image);

        var saga = image.State!;
        var waiting = Release(saga, mayHaveCalled) with { Status = SagaStatus.Waiting, LastError = new SagaError(saga.Step, code, detail) };
        var eventType = phase == SagaPhase.AwaitingBuild ? null : "saga-waiting";
        return SagaDecisions.Write(image, waiting, SagaAction.None.Instance, DueChange.In(options.WaitPeriod), eventType);
    }

    /// <summary>The outcome of a call cannot be stored. So the call is in doubt, and the saga is stuck.</summary>
    public static SagaDecision Stop(RecordImage<SagaState> image, SagaError error, Moment now)
    {
        if (!image.State.Phase().IsActive()) return SagaDecisions.Keep(image);
        return SagaDecisions.Stuck(image, SagaRequests.PutInDoubt(image.State!), error, now);
    }

    /// <summary>A restored child has refused its parent's cancellation. Unless an operator has let it go on, one must decide.</summary>
    public static SagaDecision StopRestored(RecordImage<SagaState> image, Moment now)
    {
        if (image.State is not { Recovery.IsReviewed: false, Direction: SagaDirection.Forward } saga) return SagaDecisions.Keep(image);
        if (!saga.Phase().IsActive()) return SagaDecisions.Keep(image);
        return SagaDecisions.Stuck(image, SagaRequests.Interrupt(saga), SagaLostTime.ExplainTurnBack(saga, SagaErrorCodes.Cancelled), now);
    }

    /// <summary>The saga has ended and is due: deletes it if its retention is over. Replies whether it was deleted.</summary>
    /// <param name="image">The record.</param>
    /// <param name="plan">The plan, which has the retention; null if this build does not have the definition.</param>
    /// <param name="now">The current time.</param>
    public static Decision<SagaState, bool> Expire(RecordImage<SagaState> image, SagaPlan? plan, Moment now)
    {
        if (image.State.Phase() != SagaPhase.Ended || SagaDuties.Any(image.State)) return Decide.Keep<SagaState, bool>(false);

        var saga = image.State!;
        if (plan?.Retention is not { } retention) return Decide.Write(saga, false, due: SagaDecisions.DueAfterEnd(plan));

        var left = saga.UpdatedAt + retention - now.Utc;
        return left <= TimeSpan.Zero ? Decide.Remove<SagaState, bool>(true) : Decide.Write(saga, false, due: DueChange.In(left));
    }

    /// <summary>The retention of a child is over, but its parent has not ended.</summary>
    public static SagaDecision KeepForParent(RecordImage<SagaState> image) => image.State is { } saga
        ? SagaDecisions.Write(image, saga, SagaAction.None.Instance, SagaDecisions.DueAfterEnd(plan: null))
        : SagaDecisions.Keep(image);

    /// <summary>A start can be slow, so a date that has passed is no mistake. The saga compensates at once.</summary>
    private static DateTimeOffset DeadlineOf(SagaTime time, Moment now)
    {
        var length = time.LengthFrom(now.Latest);
        return length > TimeSpan.Zero ? now.Latest + length : now.Utc;
    }

    private static SagaState Release(SagaState saga, bool mayHaveCalled)
        => mayHaveCalled ? SagaRequests.Interrupt(saga) : saga with { Driver = null };

    private static SagaDecision RepeatStart(RecordImage<SagaState> image, SagaState existing, string inputHash)
    {
        const string OtherInput = "A saga with this id was started with different input. Use the same input or a new id.";
        if (ClearingMachine.IsPurged(existing)) return SagaDecisions.Refuse(image, ClearingMachine.SagaPurged);
        if (existing.InputHash != inputHash) return SagaDecisions.Refuse(image, new Refusal(ActorsErrorCode.SagaInputDiffers, OtherInput));
        return SagaDecisions.Keep(image);
    }

    private static SagaError ExplainPoison(SagaState saga) => new(
        saga.Step,
        SagaErrorCodes.Poison,
        $"{saga.TakeOvers} processes ended while they executed this step. Find out why they ended, then retry the saga.");
}

/// <summary>What a start takes from its surroundings.</summary>
/// <param name="Nonce">The random number for the saga's request ids.</param>
/// <param name="Trace">The trace context of the request, or null.</param>
/// <param name="By">The caller's name, or null.</param>
internal sealed record SagaOrigin(long Nonce, string? Trace = null, string? By = null)
{
    /// <summary>The number for the request ids instead of the random one, or null. A saga that is started again gets the same.</summary>
    public long? DerivedNonce { get; init; }

    /// <summary>The deadline that the input gives, or null.</summary>
    public SagaTime? Deadline { get; init; }

    /// <summary>A signal that the saga has before its first step, or null.</summary>
    public SignalSaga? Signal { get; init; }

    /// <inheritdoc cref="SagaState.OwnKeys"/>
    public bool OwnKeys { get; init; }

    /// <inheritdoc cref="SagaState.Chain"/>
    public SagaChain? Chain { get; init; }

    /// <inheritdoc cref="SagaState.Parent"/>
    public ParentLink? Parent { get; init; }

    /// <summary>For a child that may have run in the lost time of a restore: that restore. Otherwise null.</summary>
    public SagaRecovery? Recovery { get; init; }
}
