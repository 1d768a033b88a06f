using System.Collections.Immutable;
using Actors.Records;
using Orleans.Concurrency;

namespace Actors.Locks;

/// <summary>Remembers for a few seconds which locks the requests of one owner scope wait for.</summary>
[Reentrant, GrainType(GrainTypes.LockScope)]
internal sealed class LockScopeGrain(TimeProvider time) : Grain, ILockScopeGrain
{
    /// <summary>Longer than the interval at which a lock repeats that a request still waits.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromSeconds(15);

    private readonly Dictionary<LockWait, long> _waits = [];

    public Task NoteAsync(LockWait wait, CancellationToken cancellationToken)
    {
        _waits[wait] = time.GetTimestamp();
        DelayDeactivation(Kept);
        return Task.CompletedTask;
    }

    public Task ForgetAsync(LockWait wait, CancellationToken cancellationToken)
    {
        if (_waits.Remove(wait) && _waits.Count == 0) DeactivateOnIdle();
        return Task.CompletedTask;
    }

    public Task<ImmutableArray<LockWait>> ListAsync(CancellationToken cancellationToken)
    {
        foreach (var (wait, noted) in _waits)
        {
            if (time.GetElapsedTime(noted) > Kept) _waits.Remove(wait);
        }

        return Task.FromResult<ImmutableArray<LockWait>>([.. _waits.Keys]);
    }
}
