namespace Actors.EntityFrameworkCore;

/// <summary>The time that is left for one call into the application. Waiting for a connection does not count.</summary>
internal sealed class CallDeadline : IDisposable
{
    internal static readonly TimeSpan ForLookup = TimeSpan.FromSeconds(10);

    /// <summary>The default timeout of a command in the common drivers.</summary>
    private static readonly TimeSpan ForQuery = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource _passed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _cancellation;
    private readonly ITimer _timer;
    private TimeSpan _limit = ForLookup;

    internal CallDeadline(TimeProvider clock, CancellationToken cancellationToken)
    {
        _cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _timer = clock.CreateTimer(_ => _passed.TrySetResult(), state: null, _limit, Timeout.InfiniteTimeSpan);
        Token = _cancellation.Token;
    }

    /// <summary>Is cancelled by the caller, and when the call is abandoned.</summary>
    internal CancellationToken Token { get; }

    internal Task Passed => _passed.Task;

    /// <summary>Says what has not answered in time.</summary>
    internal string Explanation => _limit == ForQuery
        ? $"The database has not answered within {_limit.TotalSeconds} s."
        : $"The application's IOutboxTenants or its DbContext has not answered within {_limit.TotalSeconds} s.";

    public void Dispose()
    {
        _timer.Dispose();
        _cancellation.Dispose();
    }

    internal void Suspend() => _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    internal void BeginQuery()
    {
        _limit = ForQuery;
        _timer.Change(_limit, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Cancels the token at once. Its callbacks run on another thread, because a driver's can block.</summary>
    internal Task CancelAsync() => _cancellation.CancelAsync();
}

/// <summary>
/// Replaces the system's clock for deadlines, in a test. Moving the host's clock must not end the calls in progress, and in a silo every
/// keyed <see cref="TimeProvider"/> is that clock too.
/// </summary>
internal sealed record DeadlineClock(TimeProvider Time);
