using Actors.Telemetry;
using Microsoft.Extensions.Logging;

namespace Actors.Leases;

/// <summary>
/// Keeps a lease alive. Renews it when a third of its TTL has passed since the last successful request was <em>sent</em>, and notifies
/// the holder before it can be lost, whatever happens to the renewals.
/// </summary>
internal sealed class LeaseKeeper : IAsyncDisposable
{
    private static readonly TimeSpan RetryPauseMax = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly Func<CancellationToken, Task<long?>> _renew;
    private readonly TimeSpan _warningTime;
    private readonly HolderDeadline _deadline;
    private readonly HolderDeadline _warning;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _renewals;

    /// <param name="time">The holder's clock.</param>
    /// <param name="ttl">The TTL after a renewal.</param>
    /// <param name="deadline">The current deadline, as a timestamp of <paramref name="time"/>.</param>
    /// <param name="renew">
    /// Renews once. Returns the new deadline, or null if the lease has ended. Any exception means that the outcome is unknown.
    /// </param>
    /// <param name="warningTime">
    /// How long before the deadline <see cref="Warned"/> is cancelled. If zero, at the same time as <see cref="Lost"/>.
    /// </param>
    /// <param name="logger">Gets the exceptions of the holder's callbacks.</param>
    internal LeaseKeeper(
        TimeProvider time,
        TimeSpan ttl,
        long deadline,
        Func<CancellationToken, Task<long?>> renew,
        TimeSpan warningTime = default,
        ILogger? logger = null)
    {
        _time = time;
        _renew = renew;
        _warningTime = warningTime;
        _deadline = new HolderDeadline(time, deadline, logger);
        var warningAt = HolderDeadline.After(time, deadline, -warningTime);
        _warning = warningTime > TimeSpan.Zero ? new HolderDeadline(time, warningAt, logger) : _deadline;
        _renewals = KeepAsync(ttl / 3);
    }

    /// <summary>Cancelled when the lease can no longer be trusted. Never cancelled after disposal.</summary>
    internal CancellationToken Lost => _deadline.Passed;

    /// <summary>Cancelled when the lease is about to be lost.</summary>
    internal CancellationToken Warned => _warning.Passed;

    /// <summary>The time until <see cref="Lost"/> if no further renewal succeeds; zero after the lease was lost or released.</summary>
    internal TimeSpan Remaining => _deadline.Remaining;

    /// <summary>Stops the renewals, and returns when none is in progress. The deadline still applies.</summary>
    internal async Task StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _renewals.ConfigureAwait(false);
    }

    /// <summary>Cancels <see cref="Lost"/>, because the lease is known to have ended.</summary>
    internal void End()
    {
        _deadline.End();
        _warning.End();
    }

    /// <summary>Stops the renewals and the timers, because the lease is being released.</summary>
    public async ValueTask DisposeAsync()
    {
        _deadline.Dispose();
        _warning.Dispose();
        await StopAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task KeepAsync(TimeSpan period)
    {
        Traces.Leave();
        var retryPause = period / 10 < RetryPauseMax ? period / 10 : RetryPauseMax;
        var pause = Pause();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, Lost);
        while (true)
        {
            await Task.Delay(pause, _time, over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // Checks the loss itself too: user callbacks may delay the linked token.
            if (over.IsCancellationRequested || Lost.IsCancellationRequested) return;
            pause = await TryRenewAsync(period, over.Token).ConfigureAwait(false) ? Pause() : retryPause;
        }

        // A slow response has used up part of the lease, so less than a period may remain.
        TimeSpan Pause()
        {
            var due = Remaining - (2 * period);
            return due > period ? period : due > retryPause ? due : retryPause;
        }
    }

    /// <summary>Renews once, with one period as the time-out. Returns false to retry soon. The deadline ends the retries.</summary>
    private async Task<bool> TryRenewAsync(TimeSpan period, CancellationToken over)
    {
        using var late = new CancellationTokenSource(period, _time);
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(late.Token, over);
        try
        {
            if (await _renew(attempt.Token).ConfigureAwait(false) is { } deadline)
            {
                _deadline.Move(deadline);
                _warning.Move(HolderDeadline.After(_time, deadline, -_warningTime));
            }
            else
            {
                End();
            }

            return true;
        }
        catch (Exception)
        {
            // Every exception leads to a retry. An unexpected one that ended the renewals would cost a lease that could be kept.
            return false;
        }
    }
}
