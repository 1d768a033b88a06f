using Actors.Erasure;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Decides how sagas start, change their driver and expire. Pure: the cell makes its decisions durable.</summary>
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
    public static Decision<SagaState, SagaOutcome> Start(
        RecordImage<SagaState> image,
        SagaPlan plan,
        StartSaga request,
        string inputHash,
        SagaOptions options,
        string process,
        Moment now,
        SagaOrigin origin)
    {
        if (ClearingMachine.IsPurged(image.State)) return SagaDecisions.Refuse(image, ClearingMachine.SagaPurged);
        if (image.State is { } existing)
        {
            return existing.InputHash == inputHash
                ? SagaDecisions.Keep(image, SagaAction.None.Instance)
                : SagaDecisions.Refuse(image, new Refusal(
                    ActorsErrorCode.SagaInputDiffers, "A saga with this id was started with different input. Use the same input or a new id."));
        }

        var state = new SagaState
        {
            Definition = plan.Definition,
            DefinitionVersion = plan.Version,
            PlanHash = plan.Hash,
            Start = origin.Nonce,
            Input = new JsonText(request.Input),
            InputHash = inputHash,
            Status = SagaStatus.Running,
            Direction = SagaDirection.Forward,
            Cursor = 0,
            DeadlineAt = now.Utc + plan.Deadline,
            Driver = process,
            CallSince = now.Utc,
            StartedAt = now.Utc,
            UpdatedAt = now.Utc,
            Version = image.VersionAfter(),
            Trace = origin.Trace,
            Tags = request.Tags,
            OwnKeys = origin.OwnKeys,
            Chain = origin.Chain,
        };
        if (state.CheckSize(origin.Signal?.Payload ?? "") is { } full) return SagaDecisions.Refuse(image, full);
        state = SagaPath.Advance(state, plan).AddHistory(now, "start", "accepted", by: origin.By);
        List<RecordEvent> events = [SagaDecisions.EventOf("saga-started", state)];
        if (origin.Signal is { } signal)
        {
            events.Add(SagaSignals.EventOf(state, signal));
            state = SagaSignals.Add(state, signal, now, origin.By);
        }

        var arrived = SagaWaits.Arrive(image, state, plan, DueChange.In(options.Lease), now);
        return arrived with { Reply = arrived.Reply with { Created = true }, Events = [.. events, .. arrived.Events] };
    }

    /// <summary>The saga is due but already executed by this activation: moves its due time.</summary>
    public static Decision<SagaState, SagaOutcome> Renew(RecordImage<SagaState> image, SagaOptions options)
        => image.State is { RetryAt: null } state && IsMoving(state)
            ? SagaDecisions.Write(image, state, SagaAction.None.Instance, DueChange.In(options.Lease))
            : SagaDecisions.Keep(image, SagaAction.None.Instance);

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
    public static Decision<SagaState, SagaOutcome> TakeOver(
        RecordImage<SagaState> image, SagaPlan plan, SagaOptions options, string process, bool driverEnded, Moment now)
    {
        if (image.State is not { } state || !(IsMoving(state) || state.Status == SagaStatus.Waiting)) return SagaDecisions.Keep(image, SagaAction.None.Instance);
        var isLate = state.DeadlineAt <= now.Utc;
        if (state.RetryAt > now.Utc && !isLate) return SagaDecisions.Write(image, state, SagaAction.None.Instance, SagaDecisions.DueAfterDelay(state, now));
        var next = state with
        {
            Status = SagaPath.StatusOf(state.Direction),
            Driver = process,
            TakeOvers = driverEnded ? state.TakeOvers + 1 : state.TakeOvers,
            InDoubt = state.InDoubt || state.Driver is not null,
            RetryAt = null,
            LastError = state.Status == SagaStatus.Waiting ? null : state.LastError,
        };
        if (isLate) return SagaDecisions.MissDeadline(image, next, plan, DueChange.In(options.Lease), now);
        if (next.TakeOvers >= options.TakeOversMax)
        {
            return SagaDecisions.Stuck(image, next, new SagaError(
                next.Step, SagaErrorCodes.Poison, $"{next.TakeOvers} processes ended while they executed this step. Find out why they ended, then retry the saga."), now);
        }

        if (driverEnded) next = next.AddHistory(now, "take-over", "accepted", next.Step);

        // The signal has arrived while the saga waited for another build.
        var isEnded = next.Status == SagaStatus.Running && SagaSignals.Ends(next, plan.Steps[next.Cursor]);
        if (isEnded) return SagaWaits.Arrive(image, next, plan, DueChange.In(options.Lease), now);
        return SagaDecisions.Write(image, next, SagaPath.Next(next, plan), DueChange.In(options.Lease));
    }

    /// <summary>
    /// This activation stops. The next one can continue at once, without waiting for the lease to expire. A stored delay continues.
    /// </summary>
    /// <param name="image">The record.</param>
    /// <param name="mayHaveCalled">Whether this activation may have made a call that the record does not tell of.</param>
    public static Decision<SagaState, SagaOutcome> HandOver(RecordImage<SagaState> image, bool mayHaveCalled = true)
    {
        if (image.State is not { RetryAt: null } state || !IsMoving(state)) return SagaDecisions.Keep(image, SagaAction.None.Instance);
        var next = state with { Driver = null, InDoubt = state.InDoubt || (mayHaveCalled && state.MayBeCalling()) };
        return SagaDecisions.Write(image, next, SagaAction.None.Instance, DueChange.In(TimeSpan.Zero));
    }

    /// <summary>This build cannot execute the saga, so it waits for another build.</summary>
    public static Decision<SagaState, SagaOutcome> Wait(RecordImage<SagaState> image, string code, string detail, SagaOptions options)
    {
        if (image.State is not { } state || !(IsMoving(state) || state.Status == SagaStatus.Waiting)) return SagaDecisions.Keep(image, SagaAction.None.Instance);
        var waiting = state with
        {
            Status = SagaStatus.Waiting,
            Driver = null,
            InDoubt = state.InDoubt || state.MayBeCalling(),
            LastError = new SagaError(state.Step, code, detail),
        };
        var @event = state.Status == SagaStatus.Waiting ? null : "saga-waiting";
        return SagaDecisions.Write(image, waiting, SagaAction.None.Instance, DueChange.In(options.WaitPeriod), @event);
    }

    /// <summary>The saga is stuck, for a reason that another attempt cannot change.</summary>
    public static Decision<SagaState, SagaOutcome> Stop(RecordImage<SagaState> image, SagaError error, Moment now)
        => image.State is { } state && IsMoving(state)
            ? SagaDecisions.Stuck(image, state with { InDoubt = true }, error, now)
            : SagaDecisions.Keep(image, SagaAction.None.Instance);

    /// <summary>The saga has ended and is due: deletes it if its retention is over. Replies whether it was deleted.</summary>
    /// <param name="image">The record.</param>
    /// <param name="plan">The plan, which has the retention; null if this build does not have the definition.</param>
    /// <param name="now">The current time.</param>
    public static Decision<SagaState, bool> Expire(RecordImage<SagaState> image, SagaPlan? plan, Moment now)
    {
        if (image.State is not { } state || !state.IsFinal()) return Decide.Keep<SagaState, bool>(false);
        if (plan?.Retention is not { } kept) return Decide.Write(state, false, due: SagaDecisions.DueAfterEnd(plan));
        var left = state.UpdatedAt + kept - now.Utc;
        return left <= TimeSpan.Zero ? Decide.Remove<SagaState, bool>(true) : Decide.Write(state, false, due: DueChange.In(left));
    }

    private static bool IsMoving(SagaState state) => state.Status is SagaStatus.Running or SagaStatus.Compensating;
}

/// <summary>What a start takes from its surroundings.</summary>
/// <param name="Nonce">The random number for the saga's request ids.</param>
/// <param name="Trace">The trace context of the request, or null.</param>
/// <param name="By">The caller's name, or null.</param>
internal sealed record SagaOrigin(long Nonce, string? Trace = null, string? By = null)
{
    /// <summary>A signal that the saga has before its first step, or null.</summary>
    public SignalSaga? Signal { get; init; }

    /// <inheritdoc cref="SagaState.OwnKeys"/>
    public bool OwnKeys { get; init; }

    /// <inheritdoc cref="SagaState.Chain"/>
    public SagaChain? Chain { get; init; }
}

/// <summary>The result of a decision: the saga after it, and what the driver does next.</summary>
internal sealed record SagaOutcome(RecordImage<SagaState> Image, SagaAction Action)
{
    /// <summary>Why the request was refused, or null.</summary>
    public Refusal? Refusal { get; init; }

    /// <summary>Whether the request started the saga.</summary>
    public bool Created { get; init; }
}
