using System.Net.Http.Json;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Samples.Shared;

/// <summary>Three processes with FusionCache, and 100 callers of one key. The fault tests use it too.</summary>
internal sealed class CacheWorkers(RedisServer redis, IReadOnlyDictionary<string, string> cluster) : IAsyncDisposable
{
    private const int Callers = 100;

    private readonly List<WebProcess> _workers = [];

    internal Task StartAsync()
    {
        var settings = new Dictionary<string, string>(cluster)
        {
            ["ConnectionStrings:cache"] = redis.ConnectionString,
            ["Logging:LogLevel:Microsoft.AspNetCore"] = "Warning",
        };
        _workers.AddRange(Enumerable.Range(0, 3).Select(_ => new WebProcess("Actors.CacheWorker", settings)));
        return Task.WhenAll(_workers.Select(worker => worker.StartAsync(Cancel)));
    }

    /// <summary>Does something while one process computes and the others wait. Everybody gets the value of that computation.</summary>
    internal async Task AssertOneComputationAsync(string report, Func<Task> meanwhile)
    {
        var (calls, computing) = await CallAsync(report);
        await meanwhile();
        await FinishAsync(report, _workers);

        var values = await Task.WhenAll(calls.Select(call => call.Value));
        Assert.All(values, value => Assert.Equal($"{report} by {computing.ProcessId}", value));
        Assert.Equal(1, (await CountAsync(report, _workers)).Sum());
    }

    /// <summary>Kills the process that computes. Its callers ask another one, as they would behind a load balancer.</summary>
    internal async Task AssertOneMoreAfterKillAsync(string report)
    {
        var (calls, computing) = await CallAsync(report);
        computing.Kill();
        var survivors = _workers.Where(worker => worker != computing).ToList();
        var lost = calls.Where(call => call.Worker == computing).Select(call => call.Value);
        await Assert.AllAsync(lost, call => Assert.ThrowsAsync<HttpRequestException>(() => call));
        var repeated = calls.Select(call => call.Worker == computing ? GetAsync(survivors[0], report) : call.Value).ToList();
        await FinishAsync(report, survivors);

        Assert.Equal(Callers, repeated.Count);
        Assert.Single((await Task.WhenAll(repeated)).Distinct());
        Assert.Equal(1, (await CountAsync(report, survivors)).Sum());
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var worker in _workers) await worker.DisposeAsync();
    }

    private static Task<string> GetAsync(WebProcess worker, string report) => worker.Http.GetStringAsync($"/reports/{report}", Cancel);

    private static Task<int[]> CountAsync(string report, List<WebProcess> workers)
        => Task.WhenAll(workers.Select(worker => worker.Http.GetFromJsonAsync<int>($"/reports/{report}/computations", Cancel)));

    private static async Task FinishAsync(string report, List<WebProcess> workers)
    {
        foreach (var worker in workers) (await worker.Http.PostAsync($"/reports/{report}/finish", null, Cancel)).EnsureSuccessStatusCode();
    }

    private async Task<(List<(WebProcess Worker, Task<string> Value)> Calls, WebProcess Computing)> CallAsync(string report)
    {
        var calls = (from caller in Enumerable.Range(0, Callers)
                     let worker = _workers[caller % _workers.Count]
                     select (worker, GetAsync(worker, report))).ToList();
        await Eventually.ReadAsync(() => _workers[0].Http.GetFromJsonAsync<int>("/waiting", Cancel), waiting => waiting == 2);
        var counts = await Eventually.ReadAsync(() => CountAsync(report, _workers), started => started.Sum() > 0);
        Assert.Equal(1, counts.Sum());
        return (calls, _workers[Array.IndexOf(counts, 1)]);
    }
}
