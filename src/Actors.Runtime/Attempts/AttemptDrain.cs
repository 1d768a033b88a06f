using Actors.Hosting;

namespace Actors.Attempts;

/// <summary>
/// Keeps a stopping process until the outcome of one attempt is stored, and signals the attempt when its time is over. Create it before
/// asking whether the stop has begun. ../../Actors.Client/Hosting/README.md has the rules.
/// </summary>
internal sealed class AttemptDrain : IDisposable
{
    /// <summary>Why work does not begin in a process that stops.</summary>
    internal const string Reason = "Its silo stops. It continues on another one, or after the restart.";

    private readonly HostShutdown _shutdown;
    private readonly IDisposable _work;
    private readonly CancellationTokenRegistration _signal;

    /// <param name="shutdown">The stop of the process.</param>
    /// <param name="onSignalled">Is called on another thread if the attempt still runs when the time for it is over.</param>
    internal AttemptDrain(HostShutdown shutdown, Action onSignalled)
    {
        _shutdown = shutdown;
        _work = shutdown.EnterWork();
        _signal = shutdown.Signalled.UnsafeRegister(static signal => ((Action)signal!)(), onSignalled);
    }

    /// <summary>Waits for a call until the process gives up. Returns how long it can still run after that; null if it has ended.</summary>
    internal async Task<TimeSpan?> WaitAsync(Task call)
    {
        await call.WaitAsync(_shutdown.GivenUp)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return call.IsCompleted ? null : _shutdown.TimeAfterGivingUp;
    }

    /// <summary>Signals nothing more, and lets the process stop after a task, such as the release of a lock.</summary>
    internal async Task EndAfterAsync(Task last)
    {
        _signal.Unregister();
        await last.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _work.Dispose();
    }

    /// <summary>Lets the process stop.</summary>
    public void Dispose()
    {
        _signal.Unregister();
        _work.Dispose();
    }
}
