using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>What one decision about a saga starts from: its record, its plan and the time.</summary>
internal readonly record struct SagaTurn(RecordImage<SagaState> Image, SagaPlan Plan, Moment Now)
{
    /// <summary>Changes nothing. The driver continues where the row is.</summary>
    public SagaDecision Ignore() => SagaDecisions.Keep(Image, SagaRounds.Next(Image.State, Plan));

    /// <summary>Writes the saga, and lets the driver send its next round, unless a restore forbids that.</summary>
    public SagaDecision Continue(SagaState saga, DueChange due, string? eventType = null)
    {
        saga = SagaHolds.ReleaseUnneeded(SagaLostTime.AddDoubt(saga, Plan), Plan);
        if (SagaLostTime.WhyNotSend(saga, Plan) is { } restored) return Stuck(saga, restored);
        return SagaDecisions.Write(Image, saga, SagaRounds.Next(saga, Plan), due, eventType);
    }

    /// <summary>Stores when the saga continues. Until then it has no driver, and so nothing in flight.</summary>
    public SagaDecision Sleep(SagaState saga, DateTimeOffset until, SagaWaitReason? awaitedNews = null)
    {
        var asleep = SagaHolds.ReleaseUnneeded(saga, Plan) with { Driver = null, RetryAt = until + Now.Lag, AwaitedNews = awaitedNews };
        return SagaDecisions.Write(Image, asleep, SagaAction.None.Instance, SagaDecisions.DueAfterDelay(asleep, Now));
    }

    public SagaDecision Stuck(SagaState saga, SagaError error)
        => SagaDecisions.Stuck(Image, SagaHolds.ReleaseUnneeded(saga, Plan), error, Now);

    public SagaDecision End(SagaState saga, SagaStatus status) => SagaDecisions.End(Image, saga, status, Plan);

    /// <summary>Gives the saga a new version, so that an action that expects the old one is refused.</summary>
    public SagaState NewVersion(SagaState saga) => saga with { UpdatedAt = Now.Utc, Version = Image.VersionAfter() };

    /// <summary>Forgets all about the round that has ended: the requests of the next one are not sent yet.</summary>
    public SagaState NewRound(SagaState saga) => saga with
    {
        Attempts = 0,
        InDoubt = false,
        ItemsInDoubt = null,
        StepsWithoutDoubt = null,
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
