using Actors.Sagas;

namespace Actors.Upgrades;

/// <summary>Earlier releases stored a late signal and left the saga stuck. A repeat of the signal continues such a saga.</summary>
internal static class LegacySignals
{
    /// <summary>Whether the saga is stuck at a step that its stored signal should have ended.</summary>
    internal static bool IsLeftStuck(SagaState saga, SagaPlan plan, string signal)
    {
        if (saga.Phase() != SagaPhase.Stuck || saga.Direction != SagaDirection.Forward) return false;
        if (!SagaSignalMachine.Wakes(saga, plan, signal)) return false;

        var step = plan.Steps[saga.Cursor];
        var hasPassedEarlierWait = step.AnyOf is not null && SagaSignals.WinnerOf(saga, step) is null;
        return !hasPassedEarlierWait;
    }
}
