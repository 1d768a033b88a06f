using Actors.Records;
using Actors.Sagas.Targets;

namespace Actors.Sagas;

/// <summary>Hands a saga over when its activation or its silo stops. It runs on the scheduler of the saga's grain.</summary>
/// <param name="committer">The saga.</param>
/// <param name="drain">Knows whether the silo stops; null for a saga that is simulated.</param>
/// <param name="log">The saga's log.</param>
internal sealed class HandOvers(SagaCommitter committer, StepDrain? drain, SagaLog log)
{
    private bool _isFinal;

    /// <summary>Moves a due saga on instead of taking it over, if this silo stops.</summary>
    internal bool TryLeaveToOthers()
    {
        if (drain is not { HoldsBack: true }) return false;
        drain.MoveOn();
        return true;
    }

    /// <summary>Whether the saga's next round has a method or a request that this silo may no longer begin.</summary>
    internal bool IsHeldBack(SagaState saga, SagaPlan plan)
    {
        if (drain is not { HoldsBack: true }) return false;
        var steps = SagaRounds.NextAttempts(saga, plan).Select(attempt => plan.Steps[attempt.Step]);
        return steps.Any(step => StepDrain.Concerns(saga.Direction == SagaDirection.Forward ? step.Do : step.Undo));
    }

    /// <summary>Hands over a saga that <see cref="IsHeldBack"/>. It has nothing in flight, so nothing is repeated.</summary>
    internal async Task BeforeRoundAsync()
    {
        await committer.CommitAsync(SagaMachine.HandOver);
        drain!.MoveOn();
    }

    /// <summary>Reports the calls that the driver has stopped waiting for. If the silo stops, it also hands the saga over.</summary>
    internal async Task AfterInterruptionAsync()
    {
        if (drain is not { HasInterrupted: true } || committer.Saga is not { } saga) return;

        if (drain.HasInterruptedCalls) log.CutOff(saga);
        var mayStillRun = await drain.WaitForInterruptedAsync();
        if (mayStillRun > TimeSpan.Zero) await CommitFinalAsync(context => SagaMachine.HandOverAfter(context, mayStillRun));
        else await AtEndAsync();
    }

    /// <summary>Hands the saga over because its activation ends, unless the silo's stop has done that.</summary>
    internal Task AtEndAsync() => CommitFinalAsync(SagaMachine.HandOver);

    private async Task CommitFinalAsync(Func<DecisionContext, SagaDecision> decide)
    {
        if (_isFinal) return;
        _isFinal = true;
        try
        {
            await committer.CommitAsync(decide);
        }
        catch (RecordFaultException exception)
        {
            log.HandOverFailed(exception);
        }
    }
}
