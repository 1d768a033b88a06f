namespace Actors.Testing.Crashes;

/// <summary>All that enters or leaves one silo passes here. A freeze holds it up, and a crash refuses it permanently.</summary>
internal sealed class SiloGate
{
    private static readonly Task<bool> Open = Task.FromResult(true);
    private static readonly Task<bool> Shut = Task.FromResult(false);

    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _crashed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource<bool>? _freeze;
    private volatile Task<bool> _passage = Open;

    /// <summary>Completes at the crash.</summary>
    internal Task Crashed => _crashed.Task;

    internal bool HasCrashed => ReferenceEquals(_passage, Shut);

    internal bool IsOpen => ReferenceEquals(_passage, Open);

    /// <summary>Waits during a freeze. False if the silo has crashed. What a thaw has let go passes, even if a crash follows.</summary>
    internal Task<bool> TryPassAsync() => _passage;

    /// <summary>Waits during a freeze.</summary>
    /// <exception cref="SiloUnavailableException">The silo has crashed.</exception>
    internal async Task PassAsync()
    {
        if (!await _passage.ConfigureAwait(false)) throw new SiloUnavailableException("The test has crashed this silo.");
    }

    /// <summary>Returns false if the silo is frozen already, or has crashed.</summary>
    internal bool TryFreeze()
    {
        lock (_lock)
        {
            if (!IsOpen) return false;
            _freeze = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            _passage = _freeze.Task;
            return true;
        }
    }

    internal void Thaw()
    {
        lock (_lock)
        {
            if (HasCrashed) return;
            _passage = Open;
            _freeze?.TrySetResult(true);
        }
    }

    internal void Crash()
    {
        lock (_lock)
        {
            _passage = Shut;
            _freeze?.TrySetResult(false);
            _crashed.TrySetResult();
        }
    }
}
