using Actors.Faults.Histories;
using Actors.Faults.Robustness;
using Actors.Tests.Support;
using Actors.Tests.Support.Histories;

namespace Actors.Faults.Growth;

/// <summary>The workloads of the robustness suite, and lists. They run at a lower rate, because killed silos must start quickly.</summary>
internal sealed class GrowthLoad : IAsyncDisposable
{
    private const int LockClients = 3;

    private readonly GrowthCluster _cluster;
    private readonly string _folder;
    private readonly int _seed;
    private readonly HistoryLog _log;
    private readonly CounterWorkload _counters;
    private readonly BankWorkload _bank;
    private readonly ListWorkload _lists;
    private readonly SubscriptionWorkload _subscription;
    private readonly FeedReader _feed;
    private readonly CancellationTokenSource _reading = new();
    private readonly List<Task> _work = [];
    private Task _following = Task.CompletedTask;
    private volatile bool _ended;

    internal GrowthLoad(GrowthCluster cluster, string folder, int seed)
    {
        (_cluster, _folder, _seed) = (cluster, folder, seed);
        var silos = cluster.Silos.Select(silo => silo.Http).ToList();
        _log = new HistoryLog(folder, "run");
        _counters = new CounterWorkload(silos, _log, () => _ended) { Period = TimeSpan.FromMilliseconds(500) };

        // No snapshot spans several databases, so the books are checked at the end only.
        _bank = new BankWorkload(seed, Doors, database: null, () => _ended);
        _lists = new ListWorkload(silos, () => _ended);
        _subscription = new SubscriptionWorkload(seed, folder, cluster.Redis, () => _ended) { Calm = TimeSpan.FromSeconds(40) };
        _feed = new FeedReader("reader", silos);
    }

    private List<string> Doors => [.. _cluster.Silos.Select(silo => silo.Url)];

    internal async Task StartAsync()
    {
        await _lists.WriteAsync();
        _following = _feed.RunAsync(_reading.Token);
        _work.AddRange(_counters.RunAsync(), _bank.RunAsync(), _lists.RunAsync(), _subscription.RunAsync());
        _work.Add(new RegisterWorkload(_seed, Doors, _log, () => _ended) { PauseMaxMilliseconds = 300 }.RunAsync());
        _work.AddRange(Enumerable.Range(0, LockClients).Select(LockAsync));
    }

    /// <summary>Waits until every counter has taken an addition that was sent from now on.</summary>
    internal async Task WaitForServiceAsync()
    {
        var (now, earlier) = (HistoryClock.Now, _counters.Probes.Count);
        await Eventually.ReadAsync(UnservedAsync, unserved => unserved.Length == 0, "every counter is served again");

        async Task<string> UnservedAsync()
        {
            // A client that met what it must never meet has ended by itself.
            foreach (var task in _work.Append(_following).Where(task => task.IsFaulted)) await task;

            _cluster.Revive();
            await Task.Delay(50, Cancel);
            var served = _counters.Probes.Skip(earlier).Where(probe => probe.Succeeded && probe.Sent > now).Select(probe => probe.Counter);
            return string.Join(", ", Enumerable.Range(0, CounterWorkload.Counters).Select(CounterWorkload.Name).Except(served));
        }
    }

    /// <summary>Ends the load, and checks everything that it did and saw.</summary>
    internal async Task<List<(string Name, HistoryVerdict Verdict)>> CheckAsync(Action<string> say)
    {
        _ended = true;
        await Task.WhenAll(_work);
        await _counters.ReadAsync();
        var http = _cluster.Silos[0].Http;
        string[] databases = [.. _cluster.Databases.Select(database => database.ConnectionString)];
        var unexplained = _cluster.Silos.SelectMany((silo, i) => RobustnessRun.Unexplained($"silo {i + 1}", silo.Output));
        List<(string Name, HistoryVerdict Verdict)> verdicts =
        [
            ("bank", await _bank.CheckAsync(http)),
            ("lists", await _lists.CheckAsync()),
            ("feed", await _feed.CheckAsync(databases)),
            ("subscription", await _subscription.CheckAsync(http, databases)),
            ("explained", new HistoryVerdict(_counters.Probes.Count, [.. unexplained])),
        ];
        await _reading.CancelAsync();
        await _following;

        var history = History.Read(_folder);
        verdicts.AddRange(RobustnessRun.Checkers.Select(checker => (checker.Name, checker.Check(history))));
        foreach (var status in _counters.Probes.Where(probe => !probe.Succeeded).GroupBy(probe => probe.Status))
        {
            say($"callers met {status.Key} {status.Count()} times, such as: {status.First().Said}");
        }

        return verdicts;
    }

    public async ValueTask DisposeAsync()
    {
        _ended = true;
        await _reading.CancelAsync();

        // After a failure, the workloads still write to the log and start processes.
        await Task.WhenAll([.. _work, _following]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _subscription.DisposeAsync();
        _reading.Dispose();
        _log.Dispose();
    }

    private async Task LockAsync(int client)
    {
        await Task.Yield();
        var name = $"locks-{client}";
        using var log = new HistoryLog(_folder, name);
        var random = new Random(_seed + client);
        var worker = new HistoryWorker(name, random, new HttpDoors(random, Doors), log);
        while (!_ended) await worker.TurnAsync();
    }
}
