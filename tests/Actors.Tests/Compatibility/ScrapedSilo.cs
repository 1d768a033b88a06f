using System.Diagnostics;
using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Tests.Compatibility;

/// <summary>A silo that has used each feature once. It has its own process, because the hosts of one process share their meters.</summary>
[CollectionDefinition(nameof(ScrapedSilo))]
public sealed partial class ScrapedSilo : ICollectionFixture<ScrapedSilo>, IAsyncLifetime
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    private readonly NodeProcess _silo = NodeProcess.Silo(null);

    internal HttpClient Http => _silo.Http;

    public async ValueTask InitializeAsync()
    {
        // On a busy machine, a call that is sent again would report the saga as existing.
        _silo.Set("Actors:Client:AttemptTimeout", "00:00:09");
        await _silo.StartAsync(Cancel);
        await SendAsync("POST", "/v1/locks/report/leases", """{"owner":"a","ttlSeconds":300}""", 201);
        await SendAsync("POST", "/v1/locks/report/leases", """{"owner":"b"}""", 409);
        await SendAsync("POST", "/v1/sessions", """{"owner":"a","ttlSeconds":300}""", 201);
        await SendAsync("PUT", "/v1/roles/scheduler/candidates/a", """{"ttlSeconds":300}""", 200);
        await SendAsync("PUT", "/v1/groups/workers/members/a", """{"ttlSeconds":300,"partitions":2}""", 200);
        await SendAsync("POST", "/v1/entities/stock/apple/commands/restock", """{"quantity":5}""", 200);
        var order = """{"input":{"orderId":"o-1","sku":"apple","quantity":2,"total":9.5,"card":"4242424242424242"}}""";
        await SendAsync("PUT", "/v1/sagas/place-order/o-1", order, 201);
    }

    public ValueTask DisposeAsync() => _silo.DisposeAsync();

    /// <summary>Returns each series by itself and with each of its labels, once the awaited ones are there or the time is up.</summary>
    internal async Task<HashSet<string>> ScrapeAsync(IReadOnlyList<string> awaited)
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            var series = Parse(await _silo.Http.GetStringAsync("/metrics", Cancel)).ToHashSet();
            if (series.IsSupersetOf(awaited) || waited.Elapsed > WaitMax) return series;
            await Task.Delay(TimeSpan.FromMilliseconds(200), Cancel);
        }
    }

    private static IEnumerable<string> Parse(string metrics)
    {
        foreach (Match series in Series().Matches(metrics))
        {
            var name = series.Groups["name"].Value;
            yield return name;
            foreach (Capture label in series.Groups["label"].Captures)
            {
                if (!label.Value.StartsWith("otel_", StringComparison.Ordinal)) yield return $"{name} {label.Value}";
            }
        }
    }

    private async Task SendAsync(string method, string path, string json, int status)
    {
        using var response = await _silo.Http.RequestAsync(new HttpMethod(method), path, json);
        var answer = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True((int)response.StatusCode == status, $"{method} {path} returned {response.StatusCode}, not {status}: {answer}");
    }

    [GeneratedRegex(@"^(?<name>actors_\w+)(\{((?<label>\w+)=""[^""]*"",?)*\})? ", RegexOptions.Multiline)]
    private static partial Regex Series();
}
