using Actors.Attempts;
using Actors.Erasure;
using Actors.Feed;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Decides how sagas start, change their driver and expire.</summary>
internal static class SagaMachine
{
    /// <summary>Starts the saga, or finds the saga that was started before.</summary>
    /// <param name="context">The context, with the plan of a new saga.</param>
    /// <param name="request">The request, with the input in the form in which it is stored.</param>
    /// <param name="inputHash">The hash of the input as it was sent.</param>
    /// <param name="origin">What a new saga keeps of this call.</param>
    public static SagaDecision Start(DecisionContext context, StartSaga request, string inputHash, SagaOrigin origin)
    {
        var (image, plan, now) = (context.Image, context.Plan, context.Now);
        if (image.State is { } existing) return RepeatStart(image, existing, inputHash, origin.Context ?? ActorsContext.Empty);
        if (image.IsTaken) return SagaDecisions.Refuse(image, WorkRows.IdIsTaken);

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
            Driver = context.Process,
            CallSince = now.Utc,
            StartedAt = now.Utc,
            UpdatedAt = now.Utc,
            Version = image.VersionAfter(),
            Metadata = Metadata.Of(origin.Trace, origin.Context),
            DueAt = request.DueAt,
            Tags = origin.Context is { Count: > 0 } tenant ? [.. request.Tags.Union(tenant.Tags)] : request.Tags,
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

        var arrived = SagaProgress.Arrive(context, saga, context.Lease);
        return arrived with { Reply = arrived.Reply with { Created = true }, Events = [.. events, .. arrived.Events] };
    }

    /// <summary>
    /// Creates a child as already ended, if its parent stops it before it exists. A start that arrives late then runs nothing.
    /// </summary>
    public static SagaDecision Forestall(DecisionContext context, ParentLink parent, SagaStatus status, string? by)
    {
        var (image, plan, now) = (context.Image, context.Plan, context.Now);
        if (image.Exists || image.IsTaken) return SagaDecisions.Keep(image);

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
        return context.End(saga.AddHistory(now, "start", "skipped", detail: Detail, by: by), status);
    }

    /// <summary>Writes nothing, and returns the driver's next action.</summary>
    public static SagaDecision FindNext(DecisionContext context)
    {
        // A request is still in flight here only if the write of its outcome was dropped. Its next attempt is then a repeat in doubt.
        if (context.Saga is not { } saga) return context.Ignore();
        return context.With(SagaRequests.DoubtInFlight(saga, context.Plan, context.InFlight)).Ignore();
    }

    /// <summary>Moves the due time of a saga that this activation already drives.</summary>
    public static SagaDecision Renew(DecisionContext context)
    {
        if (!context.Saga.Phase().IsReady()) return SagaDecisions.Keep(context.Image);
        return SagaDecisions.Write(context.Image, context.Saga!, SagaAction.None.Instance, context.Lease);
    }

    /// <summary>
    /// Makes this activation the saga's driver. The previous driver may still be alive: this write fences it, and puts its requests in
    /// doubt. A stored delay is awaited first. If the deadline has passed, the saga compensates.
    /// </summary>
    /// <param name="context">The context.</param>
    /// <param name="driverEnded">Whether the process that drove the saga has ended without handing it over.</param>
    /// <param name="isSetAside">Whether it is a suspect that must wait for another. The write then only counts the crash.</param>
    public static SagaDecision TakeOver(DecisionContext context, bool driverEnded, bool isSetAside = false)
    {
        var phase = context.Saga.Phase();
        if (!phase.ContinuesByItself()) return SagaDecisions.Keep(context.Image);

        var (saga, plan, now) = (context.Saga!, context.Plan, context.Now);
        var isNotified = saga.AwaitsNotice() && saga.HasNews;
        var isEarly = saga.RetryAt > now.Utc && !saga.IsLate(now) && !isNotified;
        if (isEarly) return SagaDecisions.Write(context.Image, saga, SagaAction.None.Instance, SagaDecisions.DueAfterDelay(saga, now));

        var interrupted = context.Interrupt(saga);

        // The error of a refusal would say that the delay after that refusal still lasts.
        var isErrorOver = phase == SagaPhase.AwaitingBuild || interrupted.IsAfterRefusal();
        var taken = SagaRequests.StartClock(interrupted, plan, now.Utc) with
        {
            Status = saga.Direction.ActiveStatus(),
            Driver = context.Process,
            TakeOvers = driverEnded ? saga.TakeOvers + 1 : saga.TakeOvers,
            RetryAt = null,
            HasNews = saga.HasNews && !isNotified,
            LastError = isErrorOver ? null : saga.LastError,
        };
        if (taken.IsLate(now)) return SagaCompensation.MissDeadline(context, taken, context.Lease);
        if (context.FindStuck(taken, new SagaIncident.TakenOver(context.Options.TakeOversMax)) is { } stuck) return stuck;
        if (driverEnded) taken = taken.AddHistory(now, "take-over", "accepted", taken.Step);
        if (isSetAside)
        {
            return SagaDecisions.Write(context.Image, SagaSuspects.SetAside(taken), SagaAction.None.Instance, DueChange.In(TimeSpan.Zero));
        }

        // The signal that ends the step can have arrived while the saga waited for another build.
        var hasSignal = taken.Direction == SagaDirection.Forward && SagaSignals.EndsAttempts(taken, plan.Steps[taken.Cursor]);
        return hasSignal ? SagaProgress.Arrive(context, taken, context.Lease) : context.Continue(taken, context.Lease);
    }

    /// <summary>Takes the driver from the saga, and makes it due, so that the next activation need not wait for the lease to end.</summary>
    public static SagaDecision HandOver(DecisionContext context)
    {
        if (!context.Saga.Phase().IsReady()) return SagaDecisions.Keep(context.Image);
        return SagaDecisions.Write(context.Image, context.Interrupt(context.Saga!), SagaAction.None.Instance, DueChange.In(TimeSpan.Zero));
    }

    /// <summary>Hands over a saga whose method still runs, so that it is repeated only when this process has ended.</summary>
    public static SagaDecision HandOverAfter(DecisionContext context, TimeSpan delay)
    {
        if (!context.Saga.Phase().HasDriver()) return SagaDecisions.Keep(context.Image);

        var saga = context.Interrupt(context.Saga!);
        var error = new SagaError(saga.Step, SagaErrorCodes.HeldBack, "It was interrupted, and waits until its silo has stopped.");
        return context.Sleep(saga with { LastError = error }, until: context.Now.Utc + delay);
    }

    /// <summary>Lets the saga wait for a silo with another build, because this build cannot execute it.</summary>
    public static SagaDecision AwaitBuild(DecisionContext context, CallOutcome.Failed why)
    {
        var phase = context.Saga.Phase();
        if (!phase.ContinuesByItself()) return SagaDecisions.Keep(context.Image);

        var saga = context.Interrupt(context.Saga!);
        var waiting = saga with { Status = SagaStatus.Waiting, LastError = new SagaError(saga.Step, why.Code, why.Detail) };
        var eventType = phase == SagaPhase.AwaitingBuild ? null : "saga-waiting";
        var due = DueChange.In(context.Options.WaitPeriod);
        return SagaDecisions.Write(context.Image, waiting, new SagaAction.AwaitBuild(why), due, eventType);
    }

    /// <summary>Makes the saga stuck because its row has no room for the outcomes of its open requests. Those are then in doubt.</summary>
    public static SagaDecision StopTooLarge(DecisionContext context, string step, string reason)
    {
        if (context.Saga is not { } saga) return SagaDecisions.Keep(context.Image);
        var incident = new SagaIncident.RowTooLarge(step, reason);
        return context.FindStuck(SagaRequests.DoubtAll(saga), incident) ?? SagaDecisions.Keep(context.Image);
    }

    /// <summary>Makes a restored child stuck after it has refused its parent's cancellation, unless an operator has let it go on.</summary>
    public static SagaDecision StopRestored(DecisionContext context)
    {
        if (context.Saga is not { } saga) return SagaDecisions.Keep(context.Image);
        return context.FindStuck(context.Interrupt(saga), SagaIncident.CancellationRefused.Instance) ?? SagaDecisions.Keep(context.Image);
    }

    /// <summary>Deletes a saga that has ended if its retention is over, and otherwise makes it due at that time.</summary>
    /// <param name="context">The context. Its plan has the retention.</param>
    public static SagaDecision Expire(DecisionContext context)
    {
        var (image, plan) = (context.Image, context.KnownPlan);
        if (image.State.Phase() != SagaPhase.Ended || SagaDuties.Any(image.State)) return SagaDecisions.Keep(image);

        var saga = image.State!;
        if (plan?.Retention is not { } retention) return KeepUntil(SagaDecisions.DueAfterEnd(plan));

        var left = saga.UpdatedAt + retention - context.Now.Utc;
        if (left > TimeSpan.Zero) return KeepUntil(DueChange.In(left));
        return Decide.Remove<SagaState, MachineReply>(new MachineReply(image.After(null), SagaAction.None.Instance));

        SagaDecision KeepUntil(DueChange due) => SagaDecisions.Write(image, saga, SagaAction.None.Instance, due);
    }

    /// <summary>Keeps a child past its retention, because its parent has not ended. The child is checked again a day later.</summary>
    public static SagaDecision KeepForParent(DecisionContext context) => context.Saga is { } saga
        ? SagaDecisions.Write(context.Image, saga, SagaAction.None.Instance, SagaDecisions.DueAfterEnd(plan: null))
        : SagaDecisions.Keep(context.Image);

    /// <summary>Returns the deadline that the input gives. A start can be slow, so a date that has passed is accepted as now.</summary>
    private static DateTimeOffset DeadlineOf(SagaTime time, Moment now)
    {
        var length = time.LengthFrom(now.Latest);
        return length > TimeSpan.Zero ? now.Latest + length : now.Utc;
    }

    /// <summary>Another context is reported, and not refused, because it can be another user who repeats the same request.</summary>
    private static SagaDecision RepeatStart(RecordImage<SagaState> image, SagaState existing, string inputHash, ActorsContext caller)
    {
        if (ClearingMachine.IsPurged(existing)) return SagaDecisions.Refuse(image, ClearingMachine.RefusePurged("saga"));
        var found = CompareInput(image, existing, inputHash);
        return found with { Reply = found.Reply with { HasOtherContext = !existing.Context.Equals(caller) } };
    }

    private static SagaDecision CompareInput(RecordImage<SagaState> image, SagaState existing, string inputHash)
    {
        if (existing.InputHash == inputHash) return SagaDecisions.Keep(image);
        const string Detail = "A saga with this id was started with different input. Use the same input or a new id.";
        return SagaDecisions.Refuse(image, new Refusal(ActorsErrorCode.SagaInputDiffers, Detail));
    }
}

/// <summary>What a new saga keeps of the call that starts it, besides its input and tags.</summary>
/// <param name="Nonce">The random number for the saga's request ids.</param>
/// <param name="Trace">The trace context of the request, or null.</param>
/// <param name="By">The caller's name, or null.</param>
internal sealed record SagaOrigin(long Nonce, string? Trace = null, string? By = null)
{
    /// <summary>The number for the request ids instead of the random one, or null. A saga that is started again gets the same.</summary>
    public long? DerivedNonce { get; init; }

    /// <summary>The context of the request, or null.</summary>
    public ActorsContext? Context { get; init; }

    /// <summary>The deadline that the input gives, or null.</summary>
    public SagaTime? Deadline { get; init; }

    /// <summary>A signal that the saga has before its first step, or null.</summary>
    public SignalSaga? Signal { get; init; }

    /// <inheritdoc cref="SagaState.OwnKeys"/>
    public bool OwnKeys { get; init; }

    /// <inheritdoc cref="SagaState.Chain"/>
    public CausalChain? Chain { get; init; }

    /// <inheritdoc cref="SagaState.Parent"/>
    public ParentLink? Parent { get; init; }

    /// <summary>For a child that may have run in the lost time of a restore: that restore. Otherwise null.</summary>
    public SagaRecovery? Recovery { get; init; }

    /// <summary>Returns the chain of the starting call if the saga could be a part of an endless loop; otherwise null.</summary>
    internal static CausalChain? ChainOf(CausalChain cause, SagaPlan plan)
    {
        // A saga that emits events, or whose children can, could start itself again through a subscription alone.
        var staysInChain = cause.Width > 0 || (cause.Hops > 0 && plan.Composes);
        return staysInChain ? cause : null;
    }
}
