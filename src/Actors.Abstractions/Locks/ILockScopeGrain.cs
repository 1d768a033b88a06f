using System.Collections.Immutable;
using Orleans.Concurrency;

namespace Actors.Locks;

/// <summary>
/// For lock grains: the locks that the requests of one owner scope wait for. Kept in memory and used as a hint only: callers check it with
/// the lock itself.
/// </summary>
[Alias("Actors.Locks.ILockScopeGrain")]
internal interface ILockScopeGrain : IGrainWithStringKey
{
    /// <summary>Records that a request of the scope waits. Forgotten after a few seconds unless it is repeated.</summary>
    [Alias("Note")]
    Task NoteAsync(LockWait wait, CancellationToken cancellationToken);

    /// <summary>Records that a request of the scope no longer waits.</summary>
    [Alias("Forget"), OneWay]
    Task ForgetAsync(LockWait wait, CancellationToken cancellationToken);

    /// <summary>The requests of the scope that may be waiting.</summary>
    [Alias("List")]
    Task<ImmutableArray<LockWait>> ListAsync(CancellationToken cancellationToken);
}
