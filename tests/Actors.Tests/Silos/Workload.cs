using System.Globalization;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Locks;
using Actors.Tests.Support;

namespace Actors.Tests.Silos;

/// <summary>Workers who add to counters and hold locks, and keep what they were told, while something happens to the cluster.</summary>
internal sealed class Workload(ActorsClient actors)
{
    private const int Workers = 16;
    private const int Things = 8;
    private const int RoundsEach = 15;

    private readonly long[] _added = new long[Things];
    private readonly long[] _observed = new long[Things];
    private readonly int[] _rounds = new int[Workers];
    private readonly WatchedLock[] _locks = [.. Enumerable.Range(0, Things).Select(i => new WatchedLock($"lock-{i}"))];
    private int _repeated;
    private volatile int _quickRounds = int.MaxValue;
    private volatile bool _stop;

    /// <summary>How many calls the workers themselves had to repeat, beyond what the client repeats inside its deadline.</summary>
    internal int Repeated => _repeated;

    /// <summary>The pause between rounds, from some rounds after the start of the event.</summary>
    internal TimeSpan LaterPause { get; init; }

    /// <summary>Every worker makes some rounds before the event, some after it, and none is left halfway.</summary>
    internal async Task RunAsync(Func<Task> happen)
    {
        using var ended = new CancellationTokenSource();
        var observers = Task.WhenAll(Enumerable.Range(0, Things).Select(thing => ObserveAsync(thing, ended.Token)));
        var workers = Task.WhenAll(Enumerable.Range(0, Workers).Select(WorkAsync));
        await RoundsAsync(workers);
        _quickRounds = _rounds.Max() + RoundsEach;
        await happen();
        await RoundsAsync(workers);
        _stop = true;
        await workers;

        await Eventually.HoldsAsync(() => observers.IsCompleted || _observed.SequenceEqual(_added));
        await ended.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => observers);
    }

    /// <summary>Each counter is at the sum of the additions that were acknowledged, and every lock is free.</summary>
    internal async Task CheckAsync(CancellationToken cancel)
    {
        for (var i = 0; i < Things; i++)
        {
            var counter = await actors.Entities.DescribeAsync("counter", $"counter-{i}", cancel);
            Assert.Equal($$"""{"value":{{_added[i].ToString(CultureInfo.InvariantCulture)}}}""", counter!.State);
            Assert.Equal(LockStatus.Free, (await actors.Locks.DescribeAsync($"lock-{i}", cancellationToken: cancel)).State);
        }
    }

    private async Task ObserveAsync(int thing, CancellationToken ended)
    {
        await foreach (var counter in actors.Entities.Get<Counter>($"counter-{thing}").ObserveAsync(ended))
        {
            var value = counter?.State.Value ?? 0;
            Assert.True(value >= _observed[thing], $"An observer got {value} after {_observed[thing]}.");
            _observed[thing] = value;
        }
    }

    private async Task WorkAsync(int worker)
    {
        for (var round = 0; !_stop; round++)
        {
            await AddAsync((worker + round) % Things, amount: 1 + (round % 3), $"{worker}-{round}");
            await HoldAsync(_locks[(worker + (3 * round)) % Things], $"{worker}-{round}");
            Interlocked.Increment(ref _rounds[worker]);
            if (round > _quickRounds) await Task.Delay(LaterPause, Cancel);
        }
    }

    private async Task AddAsync(int thing, long amount, string request)
    {
        var options = new ExecuteOptions { RequestId = request };
        await KnowAsync(cancel => actors.Entities.ExecuteAsync("counter", $"counter-{thing}", "add", $$"""{"amount":{{amount}}}""", options, cancel));
        Interlocked.Add(ref _added[thing], amount);
    }

    private async Task HoldAsync(WatchedLock watched, string request)
    {
        // The time to live is longer than the test: no holder is ever late.
        var command = new AcquireLock { RequestId = request, Owner = request, Ttl = TimeSpan.FromMinutes(5) };
        var lease = await KnowAsync(cancel => actors.Locks.AcquireLeaseAsync(watched.Name, command, TimeSpan.FromSeconds(30), cancel));
        watched.Enter(lease.FencingToken);
        watched.Leave();
        await KnowAsync(async cancel =>
        {
            await actors.Locks.ReleaseLeaseAsync(watched.Name, lease.LeaseId, cancel);
            return true;
        });
    }

    private Task<T> KnowAsync<T>(Func<CancellationToken, Task<T>> call)
        => Retry.UntilKnownAsync(() => call(TestContext.Current.CancellationToken), () => Interlocked.Increment(ref _repeated));

    private async Task RoundsAsync(Task workers)
    {
        int[] from = [.. _rounds];
        await Eventually.HoldsAsync(
            () => workers.IsFaulted || Enumerable.Range(0, Workers).All(i => Volatile.Read(ref _rounds[i]) >= from[i] + RoundsEach),
            $"every worker has finished {RoundsEach} more rounds",
            TimeSpan.FromMinutes(3));

        if (workers.IsFaulted) await workers;
    }
}
