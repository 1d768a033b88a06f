using Actors.Cluster;
using Actors.Clustering;
using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Clustering;

/// <summary>Silos in this process share one store. Each database of the test can also be a membership table.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(OneClusterTests))]
public sealed class OneClusterTests(SharedPostgres postgres) : IAsyncLifetime
{
    private const string Marks = "from pg_stat_activity where datname = current_database() and application_name like 'actors-silo %'";

    private readonly List<(WebApplication Silo, IHostApplicationLifetime Lifetime)> _silos = [];
    private readonly List<PostgresMembership> _tables = [];
    private string _store = "";

    public async ValueTask InitializeAsync() => _store = await postgres.CreateDatabaseAsync(Cancel);

    public async ValueTask DisposeAsync()
    {
        foreach (var (silo, lifetime) in _silos)
        {
            if (lifetime.ApplicationStarted.IsCancellationRequested) await silo.StopAsync(Cancel);
            await silo.DisposeAsync();
        }

        foreach (var table in _tables) await table.DisposeAsync();
    }

    [Fact(Timeout = 240_000)]
    public async Task Another_table_is_refused_until_all_silos_have_stopped()
    {
        var other = await postgres.CreateDatabaseAsync(Cancel);
        WebApplication[] cluster = [await StartAsync(_store), await StartAsync(_store.Replace("127.0.0.1", "localhost"))];

        // As a restart of the server does. The marks return.
        await SqlAsync(_store, $"select pg_terminate_backend(pid, 10000) {Marks}");
        await Eventually.HoldsAsync(async () => await SqlAsync(_store, $"select count(*) {Marks}") == "2");
        var second = await Assert.ThrowsAsync<ActorsSetupException>(() => StartAsync(other));
        var single = await Assert.ThrowsAsync<ActorsSetupException>(() => StartAsync(table: null));

        Assert.All([second, single], refusal => Assert.Contains("is used by another cluster: its silos at 127.0.0.1:", refusal.Message));
        var moved = Create(other, wait: Eventually.DefaultTimeout);
        var starting = moved.StartOrDisposeAsync(Cancel);
        await Eventually.HoldsAsync(() => HasLogged(moved, "for them to end"));
        foreach (var silo in cluster) await silo.StopAsync(Cancel);
        await starting.WaitAsync(TestContext.Current.CancellationToken);
    }

    [Fact(Timeout = 240_000)]
    public async Task Of_two_clusters_that_start_at_once_one_wins()
    {
        string[] tables = [_store, await postgres.CreateDatabaseAsync(Cancel)];
        var silos = tables.Select(table => Create(table, wait: TimeSpan.FromMinutes(3))).ToList();
        Task[] starts = [.. silos.Select(silo => Task.Run(() => silo.StartOrDisposeAsync(Cancel), Cancel))];

        var winner = Array.IndexOf(starts, await Task.WhenAny(starts));
        await starts[winner];
        await Eventually.HoldsAsync(() => HasLogged(silos[1 - winner], "for them to end"));

        Assert.False(starts[1 - winner].IsCompleted);
        await silos[winner].StopAsync(Cancel);
        await starts[1 - winner].WaitAsync(TestContext.Current.CancellationToken);
    }

    [Fact(Timeout = 240_000)]
    public async Task Single_nodes_that_overlap_and_a_silo_that_is_allowed_only_warn()
    {
        await StartAsync(table: null).WaitAsync(TestContext.Current.CancellationToken);

        WebApplication[] later = [await StartAsync(table: null), await StartAsync(_store, allowsOther: true)];

        Assert.True(HasLogged(later[0], "until that one has stopped"));
        Assert.True(HasLogged(later[1], "until one of the two has stopped"));
    }

    [Fact]
    public async Task The_mark_of_a_silent_silo_ends()
    {
        var options = new PostgresStorageOptions { ConnectionString = _store };
        await using var silent = new PostgresSiloMarks(options, "", isAwaited: () => false);
        await using var later = new PostgresSiloMarks(options, "", isAwaited: () => false);
        await later.KeepAsync("later", TimeSpan.FromHours(1), Cancel);
        Assert.Equal(["later"], await silent.KeepAsync("silent", TimeSpan.FromMilliseconds(1500), Cancel));

        await Eventually.HoldsAsync(async () =>
        {
            await later.RemoveAsync();
            return await later.KeepAsync("later", TimeSpan.FromHours(1), Cancel) is [];
        });
    }

    private static bool HasLogged(WebApplication silo, string text)
        => silo.Services.GetFakeLogCollector().GetSnapshot().Any(line => line.Message.Contains(text, StringComparison.Ordinal));

    private async Task<WebApplication> StartAsync(string? table, bool allowsOther = false)
    {
        var silo = Create(table, TimeSpan.Zero, allowsOther);
        await silo.StartOrDisposeAsync(Cancel);
        return silo;
    }

    // A refused silo leaves its table after its services are disposed. Without connections, it would try for a minute, with a busy core.
    private PostgresMembership OpenTable(string address)
    {
        var table = new PostgresMembership(Options.Create(new ClusteringOptions { Postgres = address }));
        _tables.Add(table);
        return table;
    }

    private WebApplication Create(string? table, TimeSpan wait, bool allowsOther = false)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Actors:Http:Urls"] = $"http://127.0.0.1:{LoopbackPorts.Next()}",
            ["Actors:Http:DrainSeconds"] = "0",
            ["Actors:Silo:Port"] = $"{LoopbackPorts.Next()}",
            ["Actors:Silo:GatewayPort"] = $"{LoopbackPorts.Next()}",
            ["Actors:Clustering:Provider"] = table is null ? "Embedded" : "Postgres",
            ["ConnectionStrings:actors-postgres"] = table,
            ["Actors:Storage:Provider"] = "Postgres",
            ["Actors:Storage:Databases:0"] = _store,
            ["Actors:Storage:AllowOtherCluster"] = $"{allowsOther}",
        });
        builder.Logging.AddFakeLogging().SetMinimumLevel(LogLevel.Warning);
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRouting();
        builder.AddActorsServer();
        if (table is not null) builder.Services.AddSingleton(OpenTable(table));
        var usual = builder.Services.Single(service => !service.IsKeyedService && service.ImplementationType == typeof(OneClusterCheck));
        builder.Services.Remove(usual);
        builder.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(services => new OneClusterCheck(
            services,
            services.GetRequiredService<RecordStore>(),
            services.GetRequiredService<ILocalSiloDetails>(),
            services.GetRequiredService<ILogger<OneClusterCheck>>())
        {
            WaitMax = wait,
        });
        var silo = builder.Build();
        _silos.Add((silo, silo.Lifetime));
        return silo;
    }
}
