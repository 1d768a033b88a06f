using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Has all that one decision about a saga starts from, and makes the writes in which a decision can end.</summary>
/// <param name="Image">The saga's record before the decision.</param>
/// <param name="KnownPlan">The saga's plan; null if this build does not have it.</param>
/// <param name="Now">The current time.</param>
/// <param name="Options">The options of sagas.</param>
/// <param name="Process">The current process, as it is stored in <see cref="SagaState.Driver"/>.</param>
internal readonly record struct DecisionContext(
    RecordImage<SagaState> Image, SagaPlan? KnownPlan, Moment Now, SagaOptions Options, string Process)
{
    /// <summary>The requests that have left, and whose outcomes the saga does not have.</summary>
    public InFlight InFlight { get; init; } = InFlight.Unknown;

    /// <summary>The saga before the decision; null if it does not exist.</summary>
    public SagaState? Saga => Image.State;

    /// <summary>The saga's plan, for the decisions that only a build with that plan makes.</summary>
    public SagaPlan Plan => KnownPlan ?? throw new InvalidOperationException("The decision needs the saga's plan.");

    /// <summary>The due time of a saga that has just got its driver.</summary>
    public DueChange Lease => DueChange.In(Options.Lease);

    /// <summary>Returns the context of a further decision in the same write, which starts from a changed saga.</summary>
    public DecisionContext With(SagaState? saga) => this with { Image = Image with { State = saga } };

    /// <summary>Writes nothing, and lets the driver continue with the saga's open requests.</summary>
    public SagaDecision Ignore() => SagaDecisions.Keep(Image, SagaRounds.Next(Saga, Plan));

    /// <summary>
    /// Writes the saga, and lets the driver send its open requests. After a restore, the table can make it stuck instead.
    /// </summary>
    public SagaDecision Continue(SagaState saga, DueChange due, string? eventType = null)
    {
        saga = SagaHolds.ReleaseUnneeded(SagaLostTime.AddDoubt(saga, Plan), Plan);
        return FindStuck(saga, SagaIncident.RoundOpened.Instance)
            ?? SagaDecisions.Write(Image, saga, SagaRounds.Next(saga, Plan), due, eventType);
    }

    /// <summary>Writes the saga with the time at which it continues. Until then it has no driver, and so nothing in flight.</summary>
    public SagaDecision Sleep(SagaState saga, DateTimeOffset until, SagaWaitReason? awaitedNews = null)
    {
        var asleep = SagaHolds.ReleaseUnneeded(saga, Plan) with { Driver = null, RetryAt = until + Now.Lag, AwaitedNews = awaitedNews };
        return SagaDecisions.Write(Image, asleep, SagaAction.None.Instance, SagaDecisions.DueAfterDelay(asleep, Now));
    }

    public SagaDecision End(SagaState saga, SagaStatus status) => SagaDecisions.End(Image, saga, status, KnownPlan);

    /// <summary>Writes the saga as stuck if a row of the table matches the incident. Returns null if none does.</summary>
    public SagaDecision? FindStuck(SagaState saga, SagaIncident incident)
    {
        if (SagaTable.WhyStuck(saga, KnownPlan, incident) is not { } error) return null;
        if (KnownPlan is { } plan) saga = SagaHolds.ReleaseUnneeded(saga, plan);

        // A stuck saga keeps its locks, but must not get another one that it cannot use.
        saga = SagaHolds.Release(saga, hold => hold.Token is null);
        var op = saga.Direction == SagaDirection.Forward ? "do" : "undo";
        var noted = saga.AddHistory(Now, op, "stuck", error.Step, saga.Attempts, error.Code, error.Detail, item: error.Item);
        var stuck = NewVersion(noted) with { Status = SagaStatus.Stuck, Step = error.Step, LastError = error, RetryAt = null };
        return SagaDecisions.Write(Image, stuck, SagaAction.None.Instance, DueChange.Never, "saga-stuck");
    }

    /// <summary>Writes the saga as stuck, after an incident whose row of the table has no condition.</summary>
    public SagaDecision GetStuck(SagaState saga, SagaIncident incident)
        => FindStuck(saga, incident) ?? throw new InvalidOperationException($"No row of the table matches {incident}.");

    /// <summary>Takes the driver from the saga. The requests that it has in flight are in doubt from then on.</summary>
    public SagaState Interrupt(SagaState saga) => SagaRequests.DoubtInFlight(saga, KnownPlan, InFlight) with { Driver = null };

    /// <summary>Gives the saga a new version, so that an action that expects the old one is refused.</summary>
    public SagaState NewVersion(SagaState saga) => saga with { UpdatedAt = Now.Utc, Version = Image.VersionAfter() };

    /// <summary>
    /// Forgets the attempts, doubts and errors of the round that has ended. The requests of the next one are not sent yet.
    /// </summary>
    public SagaState NewRound(SagaState saga) => saga with
    {
        Round = Round.NotSent,
        Attempts = 0,
        CallSince = Now.Utc,
        WaitTime = null,
        InProgressSince = null,
        TakeOvers = 0,
        LastError = null,
        RetryAt = null,
        AwaitedNews = null,
        UpdatedAt = Now.Utc,
        Version = Image.VersionAfter(),
    };
}
