using System.Collections.Immutable;
using Actors.Leases;

namespace Actors.Locks;

/// <summary>Several locks that are held together until this handle is disposed of.</summary>
public sealed class LockSetHandle : IAsyncDisposable
{
    private readonly ImmutableArray<LockHandle> _handles;
    private readonly ImmutableArray<CancellationTokenRegistration> _links;

    // Never disposed: that would drop the callbacks of a loss that have not run yet.
    private readonly CancellationTokenSource _lost = new();

    internal LockSetHandle(ImmutableArray<LockHandle> handles)
    {
        _handles = handles;
        _links = [.. handles.Select(handle => handle.Lost.Register(Lose))];
        Lost = _lost.Token;
        Tokens = handles.ToImmutableSortedDictionary(handle => handle.Name, handle => handle.FencingToken, StringComparer.Ordinal);

        // The links work in the background, and by then the next session of this process could have the locks.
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
        foreach (var link in _links) link.Unregister();
        await ReleaseAsync(_handles).ConfigureAwait(false);
    }

    internal static Task ReleaseAsync(IEnumerable<LockHandle> handles) => Task.WhenAll(handles.Select(handle => handle.DisposeAsync().AsTask()));

    private void Lose() => _lost.CancelInBackground(_handles[0].Signals.Logger);
}
