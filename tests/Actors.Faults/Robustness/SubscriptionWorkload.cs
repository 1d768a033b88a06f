using Actors.Faults.Histories;
using Actors.Tests.Support.Histories;

namespace Actors.Faults.Robustness;

/// <summary>
/// Two processes share a subscription to all counters. One or the other is killed, or frozen until its lanes have another owner. In the end, each event
/// was handled, and those of a counter in their order, also those that were dead letters.
/// </summary>
internal sealed class SubscriptionWorkload(int seed, string folder, string redis, Func<bool> ended) : IAsyncDisposable
{
    private static readonly TimeSpan Frozen = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan CatchUp = TimeSpan.FromSeconds(90);

    private readonly List<WorkerProcess> _workers =
    [
        .. new[] { "follower-0", "follower-1" }.Select(name => new WorkerProcess(SubscriberWorker.Argument, folder, name, seed, [redis])),
    ];

    /// <summary>The least time between two faults of the processes.</summary>
    internal TimeSpan Calm { get; init; } = TimeSpan.FromSeconds(5);

    internal async Task RunAsync()
    {
        await File.WriteAllTextAsync(SubscriberWorker.Cause(folder), "");
        var random = new Random(seed);
        foreach (var worker in _workers) await worker.StartAsync(CancellationToken.None);
        while (!ended())
        {
            var worker = _workers[random.Next(_workers.Count)];
            if (random.Next(2) == 0)
            {
                worker.Kill();
                await worker.StartAsync(CancellationToken.None);
            }
            else
            {
                await worker.FreezeAsync(CancellationToken.None);
                await WaitAsync(Frozen);
                await worker.ThawAsync(CancellationToken.None);
            }

            await WaitAsync(Calm + TimeSpan.FromSeconds(random.Next(10)));
        }
    }

    /// <summary>Mends the cause of the dead letters, has them retried, and compares what was handled with what was committed.</summary>
    internal async Task<HistoryVerdict> CheckAsync(HttpClient http, params string[] databases)
    {
        const string path = $"/v1/subscriptions/{SubscriberWorker.Subscription}";
        var dead = (await http.OkAsync(HttpMethod.Get, path)).GetProperty("failed").EnumerateArray().Count(one => !one.TryGetProperty("retryAt", out _));
        File.Delete(SubscriberWorker.Cause(folder));
        await http.OkAsync(HttpMethod.Post, $"{path}/actions/retry", new { });
        var committed = (await CommittedEvents.ReadAsync(databases)).Where(one => one.Kind == SubscriberWorker.Kind).Select(one => (one.Key, one.Version)).Distinct().ToList();
        var handled = Handled();
        for (var waited = TimeSpan.Zero; waited < CatchUp && committed.Except(handled).Any(); waited += TimeSpan.FromSeconds(1))
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            handled = Handled();
        }

        // An event can be handled again, by the next owner of its lane or by one that did not know yet that there is one.
        var first = handled.Distinct().ToList();
        List<string> violations =
        [
            .. committed.Except(first).Select(one => $"version {one.Version} of {one.Key} was not handled"),
            .. first.Except(committed).Select(one => $"version {one.Version} of {one.Key} was handled, and never committed"),
            .. first.GroupBy(one => one.Key).Where(key => !key.Select(one => one.Version).SequenceEqual(key.Select(one => one.Version).Order()))
                .Select(key => $"the events of {key.Key} were handled out of order"),
        ];
        if (dead == 0) violations.Add("there was no dead letter, so nothing is known of them");
        return new HistoryVerdict(first.Count, violations);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var worker in _workers) await worker.DisposeAsync();
    }

    /// <summary>What both have handled, by time.</summary>
    private List<(string Key, long Version)> Handled()
        => [.. History.Read(folder).Where(one => one.Action == HistoryActions.Handle).Select(one => (one.Name, one.Token!.Value))];

    /// <summary>Waits, and starts again whoever could not reach the cluster and ended.</summary>
    private async Task WaitAsync(TimeSpan time)
    {
        for (var waited = TimeSpan.Zero; waited < time && !ended(); waited += TimeSpan.FromSeconds(1))
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            foreach (var worker in _workers.Where(worker => worker.HasEnded))
            {
                worker.Kill();
                await worker.StartAsync(CancellationToken.None);
            }
        }
    }
}
