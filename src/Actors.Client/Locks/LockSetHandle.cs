using System.Collections.Immutable;

namespace Actors.Locks;

/// <summary>Several locks that are held together until this handle is disposed of.</summary>
public sealed class LockSetHandle : IAsyncDisposable
{
    private readonly ImmutableArray<LockHandle> _handles;
    private readonly CancellationTokenSource _lost;

    internal LockSetHandle(ImmutableArray<LockHandle> handles)
    {
        _handles = handles;
        _lost = CancellationTokenSource.CreateLinkedTokenSource([.. handles.Select(handle => handle.Lost)]);
        Lost = _lost.Token;
        Tokens = handles.ToImmutableSortedDictionary(handle => handle.Name, handle => handle.FencingToken, StringComparer.Ordinal);

        // The link works in the background, and by then the next session of this process could have the locks.
        foreach (var handle in handles) handle.Signals.Losing += Lose;
        if (handles.Any(handle => handle.Lost.IsCancellationRequested)) Lose();
    }

    /// <summary>The fencing token of each lock.</summary>
    public ImmutableSortedDictionary<string, long> Tokens { get; }

    /// <summary>Cancelled when any of the locks can no longer be trusted; see <see cref="LockHandle.Lost"/>.</summary>
    public CancellationToken Lost { get; }

    /// <summary>Releases all of the locks. Can be repeated.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var handle in _handles) handle.Signals.Losing -= Lose;
        _lost.Dispose();
        await ReleaseAsync(_handles).ConfigureAwait(false);
    }

    internal static Task ReleaseAsync(IEnumerable<LockHandle> handles) => Task.WhenAll(handles.Select(handle => handle.DisposeAsync().AsTask()));

    private void Lose() => _ = _lost.CancelAsync();
}
