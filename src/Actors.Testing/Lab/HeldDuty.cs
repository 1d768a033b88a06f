namespace Actors.Testing.Lab;

/// <summary>A notice to a parent, or the withdrawal of a claim. A saga sends these beside its steps, so the lab orders them too.</summary>
/// <param name="sender">The saga.</param>
/// <param name="lockName">The lock of a withdrawal; null for a notice.</param>
internal sealed class HeldDuty(LabSaga sender, string? lockName)
{
    private readonly TaskCompletionSource _leaving = new();
    private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _returning = new();

    internal LabSaga Sender => sender;

    internal string? LockName => lockName;

    /// <summary>Runs in place of the saga's call.</summary>
    internal async Task PassAsync(Func<Task> invoke)
    {
        await _leaving.Task.ConfigureAwait(true);
        try
        {
            await invoke().ConfigureAwait(true);
        }
        finally
        {
            _arrived.SetResult();
            await _returning.Task.ConfigureAwait(true);
        }
    }

    /// <summary>Lets the target execute the call.</summary>
    internal Task ArriveAsync()
    {
        _leaving.SetResult();
        return _arrived.Task;
    }

    /// <summary>Passes the outcome to the saga.</summary>
    internal void Return() => _returning.SetResult();
}
