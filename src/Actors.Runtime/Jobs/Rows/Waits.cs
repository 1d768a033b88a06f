namespace Actors.Jobs;

/// <summary>How the engine awaits.</summary>
internal static class Waits
{
    /// <summary>Stays on the scheduler, and does not throw. The caller looks at the task that it has waited for.</summary>
    internal const ConfigureAwaitOptions Quiet = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;
}
