using System.Globalization;
using System.Net.Http.Json;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Clusters;

/// <summary>Silos of one build on a database of their own. Each caller uses the HTTP API of one of them, with any counter.</summary>
/// <param name="build">The folder of another build; null for this one.</param>
/// <param name="size">The number of silos.</param>
internal sealed class HttpCluster(string? build, int size) : IAsyncDisposable
{
    private const int Keys = 1024;
    private const int Steps = 3;

    private readonly string _id = $"silos_{Guid.NewGuid():N}";
    private readonly List<NodeProcess> _silos = [];
    private long _added;

    internal string? Build => build;

    internal string Name => build is null ? "this build" : new DirectoryInfo(build).Name;

    internal IReadOnlyList<NodeProcess> Silos => _silos;

    internal async Task StartAsync(RedisServer redis, PostgresServer postgres, CancellationToken cancellationToken)
    {
        var settings = new Dictionary<string, string>
        {
            ["Actors:ClusterId"] = _id.Replace('_', '-'),
            ["Actors:Clustering:Provider"] = "Redis",
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync(_id, cancellationToken),

            // With tiered compilation, three silos on two cores compile for minutes, which would be measured instead of the calls.
            ["DOTNET_TieredCompilation"] = "0",
            [ClusterSide.Processors] = $"{Math.Max(1, Environment.ProcessorCount / size)}",
        };
        for (var i = 0; i < size; i++)
        {
            _silos.Add(NodeProcess.Silo(settings));
            _silos[i].OtherBuild = build is null ? null : Path.GetFullPath(build);
        }

        await Task.WhenAll(_silos.Select(silo => silo.StartAsync(cancellationToken)));
        await DefineSagaAsync();
    }

    /// <summary>Activates every counter, and lets every silo learn where it is. Otherwise the first turns would pay for that.</summary>
    internal Task TouchAllAsync(ParallelOptions options)
    {
        // The silos take turns to be first, so that each gets its share of the counters.
        return Parallel.ForAsync(0, Keys, options, async (key, _) =>
        {
            for (var silo = 0; silo < size; silo++) await AddToAsync($"{key}", caller: key + silo);
        });
    }

    internal Task AddAsync(int caller) => AddToAsync(AnyKey(), caller);

    internal async Task RunSagaAsync(int caller)
    {
        var input = new { first = AnyKey(), second = AnyKey(), third = AnyKey() };
        var saga = await SendAsync(caller, HttpMethod.Put, $"/v1/sagas/entities/{Guid.NewGuid():N}", new { input }, ("Prefer", "wait=20"));
        if (!saga.Contains("\"status\":\"completed\"", StringComparison.Ordinal)) throw new InvalidOperationException($"{Name}: {saga}");
        Interlocked.Add(ref _added, Steps);
    }

    internal async Task<SiloCounts> ReadCountsAsync(CancellationToken cancellationToken)
    {
        var address = new Uri("/metrics", UriKind.Relative);
        var pages = await Task.WhenAll(_silos.Select(silo => silo.Http.GetStringAsync(address, cancellationToken)));
        return SiloCounts.Parse([.. pages.SelectMany(page => page.Split('\n'))]);
    }

    /// <exception cref="InvalidOperationException">The database lacks an acknowledged addition, or has one twice.</exception>
    internal async Task VerifyAsync(PostgresServer postgres, CancellationToken cancellationToken)
    {
        const string sql = "select sum((state::jsonb -> 'state' ->> 'value')::bigint) from actors.record where kind = 'entity/counter'";
        var stored = long.Parse(await postgres.ScalarAsync(_id, sql, cancellationToken), CultureInfo.InvariantCulture);
        if (stored != _added) throw new InvalidOperationException($"{Name}: {_added} additions were acknowledged, and {stored} stored.");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in _silos) await silo.DisposeAsync();
    }

    private static string AnyKey() => $"{Random.Shared.Next(Keys)}";

    private async Task AddToAsync(string counter, int caller)
    {
        var path = $"/v1/entities/counter/{counter}/commands/add";
        await SendAsync(caller, HttpMethod.Post, path, new { amount = 1 }, ("Idempotency-Key", $"{Guid.NewGuid():N}"));
        Interlocked.Increment(ref _added);
    }

    private Task<string> DefineSagaAsync()
    {
        var input = new { first = "string", second = "string", third = "string" };
        object[] steps =
        [
            new { name = "first", @do = Add("first", 1), undo = Add("first", -1) },
            new { name = "second", @do = Add("second", 1), undo = Add("second", -1) },
            new { name = "third", @class = "pivot", @do = Add("third", 1) },
        ];
        return SendAsync(caller: 0, HttpMethod.Put, "/v1/saga-definitions/entities/versions/1", new { input, steps });

        static object Add(string member, int amount)
            => new { entity = "counter", id = $"{{{{input.{member}}}}}", command = "add", body = new { amount } };
    }

    private async Task<string> SendAsync(
        int caller, HttpMethod method, string path, object body, (string Name, string Value)? header = null)
    {
        using var request = new HttpRequestMessage(method, path) { Content = JsonContent.Create(body) };
        if (header is { } one) request.Headers.TryAddWithoutValidation(one.Name, one.Value);
        await request.Content.LoadIntoBufferAsync();
        using var response = await _silos[caller % size].Http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? text : throw new InvalidOperationException($"{Name}: {method} {path}: {text}");
    }
}
