using System.Globalization;
using System.Net;
using System.Text.Json;
using Actors.Tests.Support;

namespace Actors.Faults;

/// <summary>The machine's clock is set while a node runs, as NTP does after a boot.</summary>
public sealed class ClockTests
{
    private const int Names = 20;

    [Fact]
    [Seconds(70)]
    [SagaScenario(41)]
    public async Task A_node_serves_everything_while_its_clock_is_set_back_an_hour_and_then_forward_a_day()
    {
        var library = ServerBinaries.FindFaketime();
        if (library is null) Assert.Skip(ServerBinaries.FaketimeMissing);
        var clock = Path.GetTempFileName();
        await SetAsync(clock, "+0");
        await using var node = await NodeProcess.StartSiloAsync(Faked(library, clock), Cancel);
        var load = new ShopLoad(seed: 2026);
        await ShopLoad.StockAsync(node.Http);
        var lease = await node.Http.OkAsync(HttpMethod.Post, "/v1/locks/old/leases", new { owner = "first", ttlSeconds = 120 });
        await AddAsync(node.Http, "before");
        string[] rounds = ["before"];

        foreach (var (offset, hours) in new[] { ("-1h", -1), ("+1d", 24) })
        {
            // Some of the orders are under way when the clock is set.
            var placing = load.PlaceAsync(node.Http, $"placed{hours}", 20);
            await SetAsync(clock, offset);
            await WaitForClockAsync(node.Http, TimeSpan.FromHours(hours));
            await placing;

            await AddAsync(node.Http, $"after{hours}");
            rounds = [.. rounds, $"after{hours}"];

            // Repeats are answered and not carried out again, and nobody is let into a lock that is held.
            foreach (var round in rounds) await AddAsync(node.Http, round);
            await node.Http.OkAsync(HttpMethod.Post, $"/v1/locks/new{hours}/leases", new { owner = "second", ttlSeconds = 30 });
            await node.Http.OkAsync(HttpMethod.Put, $"/v1/locks/old/leases/{lease.Text("leaseId")}");
            var (held, _) = await node.Http.SendAsync(HttpMethod.Post, "/v1/locks/old/leases", new { owner = "second", ttlSeconds = 30 });
            Assert.Equal(409, (int)held);
            await load.SettleAsync(node.Http);
        }

        await load.CheckAsync(node.Http);
        File.Delete(clock);
    }

    /// <summary>Of two silos at one endpoint Orleans takes the one that started later, by its clock, for the one that lives.</summary>
    [Fact]
    [Seconds(20)]
    public async Task A_silo_that_was_killed_starts_again_after_its_clock_was_set_back()
    {
        var library = ServerBinaries.FindFaketime();
        if (library is null) Assert.Skip(ServerBinaries.FaketimeMissing);
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        var clock = Path.GetTempFileName();
        await SetAsync(clock, "+0");
        var settings = await ClusteredAsync(Faked(library, clock), redis, postgres);
        await using var silo = await NodeProcess.StartSiloAsync(settings, Cancel);
        silo.Kill();
        await SetAsync(clock, "-2h");

        await silo.StartAsync(Cancel);

        await AddAsync(silo.Http, "again");
        File.Delete(clock);
    }

    /// <summary>The time of Orleans stays what it was at the start, so that each silo that joins looks as if it had tried to for an hour.</summary>
    [Fact]
    [Seconds(70)]
    public async Task A_silo_joins_one_whose_clock_was_set_back_after_its_start()
    {
        var library = ServerBinaries.FindFaketime();
        if (library is null) Assert.Skip(ServerBinaries.FaketimeMissing);
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        var clock = Path.GetTempFileName();
        await SetAsync(clock, "+1h");
        var settings = await ClusteredAsync(Faked(library, clock), redis, postgres);
        await using var first = await NodeProcess.StartSiloAsync(settings, Cancel);
        await SetAsync(clock, "+0");

        await using var second = await NodeProcess.StartSiloAsync(settings, Cancel);

        // The first looks at the membership table every 2 s, and would declare the second dead then.
        await Task.Delay(TimeSpan.FromSeconds(8), Cancel);
        var cluster = await second.Http.OkAsync(HttpMethod.Get, "/v1/cluster");
        Assert.Equal(2, cluster.GetProperty("silos").GetArrayLength());
        File.Delete(clock);
    }

    private static async Task<Dictionary<string, string>> ClusteredAsync(Dictionary<string, string> settings, RedisServer redis, PostgresServer postgres) => new(settings)
    {
        ["Actors:Clustering:Provider"] = "Redis",
        ["Actors:Storage:Provider"] = "Postgres",

        // The clock of the state's server is right.
        ["Actors:Storage:AllowUnsafe"] = "true",
        ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
        ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", Cancel),
    };

    private static Dictionary<string, string> Faked(string library, string clock) => new()
    {
        ["LD_PRELOAD"] = library,
        ["FAKETIME_TIMESTAMP_FILE"] = clock,
        ["FAKETIME_NO_CACHE"] = "1",
        ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
    };

    /// <summary>Adds one to counters that only this round has. A call that a dead silo swallowed is repeated, as its answer says.</summary>
    private static async Task AddAsync(HttpClient http, string round)
    {
        foreach (var i in Enumerable.Range(0, Names))
        {
            var key = $"{round}-{i}";
            var (status, answer) = (HttpStatusCode.ServiceUnavailable, default(JsonElement));
            for (var tries = 0; status == HttpStatusCode.ServiceUnavailable && tries < 5; tries++)
            {
                (status, answer) = await http.SendAsync(HttpMethod.Post, $"/v1/entities/counter/{key}/commands/add", new { amount = 1 }, ("Idempotency-Key", key));
            }
            Assert.True(status == HttpStatusCode.OK, $"{status}: {answer}");
            Assert.Equal(1, answer.Number("value"));
        }
    }

    private static async Task SetAsync(string clock, string offset)
    {
        // Renamed into its place: the node reads the file at any time.
        var next = $"{clock}.next";
        await File.WriteAllTextAsync(next, offset, Cancel);
        File.Move(next, clock, overwrite: true);
    }

    private static async Task WaitForClockAsync(HttpClient http, TimeSpan offset)
    {
        for (var tries = 0; ; tries++)
        {
            using var answer = await http.GetAsync("/livez", Cancel);
            var off = answer.Headers.Date!.Value - DateTimeOffset.UtcNow - offset;
            if (off.Duration() < TimeSpan.FromMinutes(1)) return;
            Assert.True(tries < 100, string.Create(CultureInfo.InvariantCulture, $"the node's clock is {off} from where it was set to"));
            await Task.Delay(100, Cancel);
        }
    }
}
