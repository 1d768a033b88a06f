using Actors.Leases;
using Microsoft.Extensions.Logging;

namespace Actors.Sessions;

/// <summary>Notifies the holder of a lease.</summary>
internal sealed class LeaseSignals(string subject, string leaseId, ILogger? logger = null) : IDisposable
{
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _revoked = new();
    private volatile bool _ended;

    /// <summary>Raised before <see cref="Lose"/> returns, unlike the callbacks of <see cref="Lost"/>. Handlers must not block.</summary>
    internal event Action? Losing;

    internal (string Subject, string LeaseId) Key => (subject, leaseId);

    /// <summary>Gets the exceptions of the holder's callbacks.</summary>
    internal ILogger? Logger => logger;

    internal CancellationToken Lost => _lost.Token;

    internal CancellationToken Revoked => _revoked.Token;

    /// <summary>Why the lease was revoked or lost; null if it was not, or if the session ended.</summary>
    internal string? Reason { get; private set; }

    // The callbacks are the holder's code, so they run in the background. The token is cancelled before this returns.
    internal void Lose(string? reason = null)
    {
        Tell(_lost, reason);
        if (_lost.IsCancellationRequested) Losing?.Invoke();
    }

    internal void Revoke(string reason) => Tell(_revoked, reason);

    /// <summary>The lease was released: no more notifications, and the tokens keep their state.</summary>
    public void Dispose() => _ended = true;

    private void Tell(CancellationTokenSource signal, string? reason)
    {
        if (_ended) return;
        Reason = reason ?? Reason;
        signal.CancelInBackground(logger);
    }
}
