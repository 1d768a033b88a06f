using System.Net;
using System.Text.Json;
using Actors.Tests.Support;

namespace Actors.Faults;

/// <summary>
/// Three silos, two front ends and nginx with the configuration of deploy/nginx, on a real Redis and a real PostgreSQL. Every
/// process is restarted under a load of all pillars, and no request fails.
/// </summary>
public sealed class RollingRestartTests
{
    // Longer than nginx leaves a front end alone that did not answer: a rollout that goes on sooner may leave it with none.
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(3);

    // Leaves processor time for the process that is starting.
    private static readonly TimeSpan UpgradeLoadPause = TimeSpan.FromMilliseconds(250);

    [Fact]
    [Seconds(120)]
    public Task No_request_fails_while_every_silo_and_front_end_is_restarted_in_turn() => RunAsync(async (silos, fronts, _) =>
    {
        foreach (var node in silos.Concat(fronts)) await RestartAsync(node, fronts);
    });

    [Fact]
    [AlwaysRun]
    [Seconds(180)]
    public Task No_request_fails_during_a_rolling_upgrade_from_the_previous_release()
        => UpgradeFromAsync(PreviousRelease.Last, hasOldSilos: true);

    [Fact]
    [Seconds(90)]
    public Task No_request_fails_while_front_ends_of_0_2_0_use_new_silos_and_are_upgraded()
        => UpgradeFromAsync(PreviousRelease.Release020, hasOldSilos: false);

    [Fact]
    [Seconds(130)]
    public Task No_request_fails_while_every_silo_and_front_end_is_killed_in_turn() => RunAsync(async (silos, fronts, load) =>
    {
        foreach (var silo in silos) await KillAsync(silo);

        // No request fails then either, but a stream dies with its front end, and its reader resumes it.
        load.StreamsMayBreak = true;
        foreach (var front in fronts) await KillAsync(front);

        async Task KillAsync(NodeProcess node)
        {
            node.Kill();
            await Task.Delay(Settle, Cancel);
            await RejoinAsync(node, fronts);
        }
    });

    private static async Task UpgradeFromAsync(PreviousRelease release, bool hasOldSilos)
    {
        await release.BuildAsync();
        await RunAsync(
            (silos, fronts, _) => UpgradeAsync(release, silos, fronts),
            (silos, fronts) => Prepare(release, hasOldSilos, silos, fronts),
            UpgradeLoadPause);
    }

    private static void Prepare(
        PreviousRelease release, bool hasOldSilos, IReadOnlyList<NodeProcess> silos, IReadOnlyList<NodeProcess> fronts)
    {
        foreach (var silo in silos) silo.OtherBuild = hasOldSilos ? release.SiloFolder : null;
        foreach (var front in fronts) front.OtherBuild = release.WebFolder;

        // The upgrade tests compatibility, so a slow machine must not fail it. The restarts test the default timeouts.
        foreach (var node in silos.Concat(fronts)) node.Set("Actors:Client:CallTimeout", "00:00:30");

        const string SlowProbes = "Actors.Faults.SlowProbes";
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        foreach (var silo in silos)
        {
            silo.Set("DOTNET_STARTUP_HOOKS", Path.Combine(output.Parent!.Parent!.FullName, SlowProbes, output.Name, $"{SlowProbes}.dll"));
            silo.Set("ASPNETCORE_HOSTINGSTARTUPASSEMBLIES", SlowProbes);
        }
    }

    /// <summary>Upgrades in the documented order, silos first, while a lock that the previous release granted stays held.</summary>
    private static async Task UpgradeAsync(PreviousRelease release, IReadOnlyList<NodeProcess> silos, IReadOnlyList<NodeProcess> fronts)
    {
        const string Leases = "/v1/locks/held-throughout/leases";
        var http = fronts[0].Http;
        var lease = await http.OkAsync(HttpMethod.Post, Leases, new { owner = "holder", ttlSeconds = 600 });
        await AssertBuildsAsync(release, http, silos);

        foreach (var node in silos.Concat(fronts).Where(node => node.OtherBuild is not null))
        {
            node.OtherBuild = null;
            await RestartAsync(node, fronts);
            await AssertBuildsAsync(release, http, silos);

            var rival = await http.SendAsync(HttpMethod.Post, Leases, new { owner = "rival" });
            Assert.Equal(HttpStatusCode.Conflict, rival.Status);
            var renewed = await http.OkAsync(HttpMethod.Put, $"{Leases}/{lease.Text("leaseId")}");
            Assert.Equal(lease.Number("fencingToken"), renewed.Number("fencingToken"));
        }
    }

    /// <summary>The silos' own reports show that the cluster really mixes two builds.</summary>
    private static async Task AssertBuildsAsync(PreviousRelease release, HttpClient http, IReadOnlyList<NodeProcess> silos)
    {
        var expected = silos.Count(silo => silo.OtherBuild is not null);
        await Eventually.ReadAsync(
            () => http.OkAsync(HttpMethod.Get, "/v1/cluster"),
            cluster => cluster.GetProperty("silos").EnumerateArray().Count(RunsPreviousRelease) == expected,
            $"{expected} silos run the previous release");

        bool RunsPreviousRelease(JsonElement silo)
        {
            if (silo.Text("status") != "active") return false;

            return silo.TryGetProperty("version", out var version) && version.GetString() == release.ReportedVersion;
        }
    }

    private static async Task RunAsync(
        Func<IReadOnlyList<NodeProcess>, IReadOnlyList<NodeProcess>, PillarLoad, Task> restart,
        Action<IReadOnlyList<NodeProcess>, IReadOnlyList<NodeProcess>>? prepare = null,
        TimeSpan? loadPause = null)
    {
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", Cancel),
        };
        var nodes = new List<NodeProcess>();
        try
        {
            for (var i = 0; i < 3; i++) nodes.Add(NodeProcess.Silo(settings));
            for (var i = 0; i < 2; i++) nodes.Add(NodeProcess.Web(settings));
            var (silos, fronts) = (nodes[..3], nodes[3..]);
            prepare?.Invoke(silos, fronts);
            await Task.WhenAll(nodes.Select(node => node.StartAsync(Cancel)));
            await using var balancer = await NginxServer.TryStartAsync(fronts.Select(front => front.Port), Cancel);
            if (balancer is null) Assert.Skip(ServerBinaries.NginxMissing);
            await ShopLoad.StockAsync(balancer.Http);

            using var load = new PillarLoad(balancer.Http, loadPause);
            load.Start();
            await Task.Delay(Settle, Cancel);
            var before = load.Requests;
            await restart(silos, fronts, load);
            var during = load.Requests - before;
            try
            {
                await load.StopAsync();
            }
            catch
            {
                TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', balancer.Errors.TakeLast(20)));
                throw;
            }

            TestContext.Current.TestOutputHelper?.WriteLine(
                $"{during} requests during the restarts, {load.Failures.Count} failed, {balancer.SentOn.Count} sent on to another front end, {load.Streams} streams");
            Assert.True(during > 1000, $"only {during} requests were sent during the restarts");
        }
        finally
        {
            foreach (var node in nodes) await node.DisposeAsync();
        }
    }

    private static async Task RestartAsync(NodeProcess node, IReadOnlyList<NodeProcess> fronts)
    {
        var code = await node.StopAsync(Cancel);
        Assert.True(code == 0, $"The process ended with {code}:\n{node.Output}");
        await RejoinAsync(node, fronts);
    }

    /// <summary>Starts the process again, and waits until it has settled.</summary>
    private static async Task RejoinAsync(NodeProcess node, IReadOnlyList<NodeProcess> fronts)
    {
        await node.StartAsync(Cancel);
        await Eventually.ReadAsync(
            () => fronts[0].Http.OkAsync(HttpMethod.Get, "/v1/cluster"),
            cluster => cluster.GetProperty("silos").EnumerateArray().Count(silo => silo.Text("status") == "active") == 3,
            "three silos are active");
        await Task.Delay(Settle, Cancel);
    }
}
