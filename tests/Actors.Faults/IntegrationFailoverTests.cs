using Actors.Manual.Tests.Samples.Shared;
using Actors.Tests.Support;

namespace Actors.Faults;

/// <summary>
/// Live settings and cached computations on three silos, of which the first is killed. The others join only when it has the document or
/// the lock, so that the kill hits what the test uses.
/// </summary>
public sealed class IntegrationFailoverTests : IAsyncLifetime
{
    private readonly List<NodeProcess> _silos = [];
    private RedisServer? _redis;
    private PostgresServer? _postgres;
    private Dictionary<string, string> _settings = [];

    public async ValueTask InitializeAsync()
    {
        _redis = await RedisServer.TryStartAsync(Cancel);
        _postgres = await PostgresServer.TryStartAsync(Cancel);
        if (_redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        if (_postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        _settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["ConnectionStrings:actors-redis"] = _redis.ConnectionString,
            ["ConnectionStrings:actors-postgres"] = await _postgres.CreateDatabaseAsync("actors", Cancel),
        };
        _silos.AddRange(Enumerable.Range(0, 3).Select(_ => NodeProcess.Silo(_settings)));
        await _silos[0].StartAsync(Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        ServerProcess?[] servers = [.. _silos, _postgres, _redis];
        foreach (var server in servers.OfType<ServerProcess>()) await server.DisposeAsync();
    }

    [Fact]
    [Seconds(40)]
    public async Task Gateways_keep_routing_follow_their_settings_and_roll_a_canary_back_when_a_silo_is_killed()
    {
        await using var fleet = new GatewayFleet(_settings);
        await fleet.StartAsync(_silos[0].Http);
        await JoinAndKillFirstAsync();
        Assert.InRange(await fleet.CountCanaryAsync(1000), 120, 280);

        var actors = _silos[1].Http;
        foreach (var weight in new[] { 100, 0 })
        {
            await GatewayFleet.SetWeightsAsync(actors, stable: 100 - weight, canary: weight);
            await Eventually.ReadAsync(() => fleet.CountCanaryAsync(100), canary => canary == weight);
        }

        await GatewayFleet.SetWeightsAsync(actors, stable: 80, canary: 20);
        await fleet.AssertRollbackAsync(actors);
    }

    [Fact]
    [Seconds(50)]
    public async Task A_value_is_computed_once_when_a_silo_is_killed_and_once_more_when_the_computing_process_is()
    {
        await using var workers = new CacheWorkers(_redis!, _settings);
        await workers.StartAsync();
        await workers.AssertOneComputationAsync("january", meanwhile: async () =>
        {
            await JoinAndKillFirstAsync();
            await Eventually.HoldsAsync(async () => await ActiveSilosAsync() == 2);
        });
        await workers.AssertOneMoreAfterKillAsync("february");
    }

    private async Task<int?> ActiveSilosAsync() => (await _silos[1].Http.TryGetAsync("/v1/cluster", TimeSpan.FromSeconds(5)))
        ?.GetProperty("silos").EnumerateArray().Count(silo => silo.Text("status") == "active");

    private async Task JoinAndKillFirstAsync()
    {
        await Task.WhenAll(_silos.Skip(1).Select(silo => silo.StartAsync(Cancel)));
        await Eventually.HoldsAsync(async () => await ActiveSilosAsync() == 3);
        _silos[0].Kill();
    }
}
