using Actors.Faults.Histories;
using Actors.Tests.Support;

namespace Actors.Faults.Growth;

/// <summary>Three silos on Redis, and three PostgreSQL servers. The store starts in the first of them.</summary>
internal sealed class GrowthCluster : IAsyncDisposable
{
    private const int SiloCount = 3;

    /// <summary>For a silo's start or two whole plans, on a machine that is busy with other work.</summary>
    internal static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    private readonly List<ServerProcess> _servers = [];
    private readonly List<NodeProcess> _silos = [];
    private readonly List<StoreDatabase> _databases = [];

    internal string Redis { get; private set; } = "";

    internal IReadOnlyList<NodeProcess> Silos => _silos;

    internal IReadOnlyList<StoreDatabase> Databases => _databases;

    /// <summary>Starts in the middle of a rollout: the first silo has only the first database, and the others have all three.</summary>
    internal async Task StartAsync()
    {
        var redis = await RedisServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        _servers.Add(redis);
        Redis = redis.ConnectionString;
        foreach (var name in new[] { "A", "B", "C" })
        {
            var postgres = await PostgresServer.TryStartAsync(Cancel);
            if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
            _servers.Add(postgres);
            _databases.Add(await StoreDatabase.CreateAsync(name, postgres));
        }

        var settings = new Dictionary<string, string>(FastClockStartup.Loading)
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["ConnectionStrings:actors-redis"] = Redis,

            // Recompiling and spinning would take the processors from the silo that is starting.
            ["DOTNET_TC_CallCounting"] = "0",
            ["DOTNET_TieredPGO"] = "0",
            ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
        };
        _silos.AddRange(Enumerable.Range(0, SiloCount).Select(_ => NodeProcess.Silo(settings)));
        Configure(0, databases: 1);
        await _silos[0].StartAsync(Cancel);
        for (var silo = 1; silo < SiloCount; silo++) Configure(silo, _databases.Count);
        await Task.WhenAll(_silos.Skip(1).Select(silo => silo.StartAsync(Cancel)));
        foreach (var database in _databases) await StepHold.InstallAsync(database);
    }

    /// <summary>How many active silos one of them sees; null if it does not say.</summary>
    internal static async Task<int?> ActiveAsync(HttpClient http)
    {
        var cluster = await http.TryGetAsync("/v1/cluster", AnswerWithin);
        return cluster?.GetProperty("silos").EnumerateArray().Count(silo => silo.Text("status") == "active");
    }

    internal async Task FinishRolloutAsync()
    {
        await _silos[0].StopAsync(Cancel);
        Configure(0, _databases.Count);
        await _silos[0].StartAsync(Cancel);
    }

    /// <summary>Launches silos that were declared dead and have ended, as a supervisor does.</summary>
    internal void Revive()
    {
        foreach (var silo in _silos.Where(silo => silo.HasEnded))
        {
            silo.Kill();
            silo.Launch();
        }
    }

    /// <summary>Waits until every silo is ready, and sees the other two.</summary>
    internal Task WaitUntilWholeAsync() => Eventually.HoldsAsync(IsWholeAsync, "every silo is ready and sees three active silos", Patience);

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _silos.Concat(_servers)) await server.DisposeAsync();
    }

    private async Task<bool> IsWholeAsync()
    {
        Revive();
        foreach (var silo in _silos)
        {
            if (!await silo.IsUpAsync(Cancel) || await ActiveAsync(silo.Http) != SiloCount) return false;
        }

        return true;
    }

    private void Configure(int silo, int databases)
    {
        for (var i = 0; i < databases; i++) _silos[silo].Set($"Actors:Storage:Databases:{i}", StepHold.ForSilo(_databases[i], silo));
    }
}
