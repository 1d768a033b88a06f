using Actors.Hosting;

namespace Actors.Testing;

/// <summary>Waits for the background work of test hosts, by the machine's own clock.</summary>
internal static class Settling
{
    internal static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Waits until the silos have nothing to do.</summary>
    internal static Task SettleAsync(IReadOnlyList<IServiceProvider> silos, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (silos.Count == 0)
        {
            throw new InvalidOperationException("The cluster has no running silo in this process. Deploy it first, or start or thaw one.");
        }

        var work = new UnfinishedWork(silos);
        var pending = new PendingWork(silos, timeout, cancellationToken);
        return UntilNoneAsync(() => pending.DrainAroundAsync(() => work.FindAsync(cancellationToken)), timeout, cancellationToken);
    }

    /// <summary>Waits until a function finds nothing.</summary>
    /// <exception cref="TimeoutException">It still finds something. The message is what it has returned.</exception>
    internal static async Task UntilNoneAsync(Func<Task<string?>> find, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        // The test can be in a tenant's context, but it waits for the work of all.
        ActorsContext.Empty.Enter();
        var limit = timeout ?? TimeoutDefault;
        var started = TimeProvider.System.GetTimestamp();
        while (await find().ConfigureAwait(false) is { } found)
        {
            var isOver = limit != Timeout.InfiniteTimeSpan && TimeProvider.System.GetElapsedTime(started) > limit;
            if (isOver)
            {
                throw new TimeoutException(FormattableString.Invariant($"{found} That has not ended within {limit.TotalSeconds} s."));
            }

            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        }
    }
}
