using System.Diagnostics;
using Actors.Tests.Support;

namespace Actors.Faults;

/// <summary>Three silos as processes, with the default failure detection, on a machine that gives them little processor time.</summary>
public sealed class BusyMachineTests : IAsyncLifetime
{
    private readonly List<ServerProcess> _servers = [];
    private NodeProcess[] _silos = [];

    public async ValueTask InitializeAsync()
    {
        if (await RedisServer.TryStartAsync(Cancel) is not { } redis) return;
        _servers.Add(redis);
        if (await PostgresServer.TryStartAsync(Cancel) is not { } postgres) return;
        _servers.Add(postgres);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
            ["ConnectionStrings:actors-postgres"] = postgres.ConnectionString,
        };
        _silos = [NodeProcess.Silo(settings), NodeProcess.Silo(settings), NodeProcess.Silo(settings)];
        _servers.InsertRange(0, _silos);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers) await server.DisposeAsync();
    }

    [Fact]
    [Seconds(90)]
    public async Task Silos_that_start_and_work_beside_busy_cores_are_not_voted_dead()
    {
        Assert.SkipWhen(_silos.Length == 0, "Redis and PostgreSQL are needed.");
        await _silos[0].StartAsync(Cancel);
        await _silos[1].StartAsync(Cancel);

        // The load begins while the last silo joins, and before any silo has compiled the code of a request.
        _silos[2].Launch();
        await Eventually.ReadAsync(
            () => _silos[0].Http.OkAsync(HttpMethod.Get, "/v1/cluster"), cluster => cluster.GetProperty("silos").GetArrayLength() == 3);
        using var over = new CancellationTokenSource();
        var busy = Enumerable.Range(0, 32 * Environment.ProcessorCount).Select(_ => Spin(over.Token)).ToList();
        try
        {
            await Task.WhenAll(_silos.Select(async silo =>
            {
                await silo.ReadyAsync(Cancel);
                await AddAsync(silo, 100);
            }));
        }
        finally
        {
            await over.CancelAsync();
            await Task.WhenAll(busy);
        }

        await AssertAllActiveAsync();
    }

    [Fact]
    [AlwaysRun]
    [Seconds(40)]
    public async Task A_silo_survives_a_stall_of_seconds_and_is_replaced_when_it_stays_frozen()
    {
        Assert.SkipWhen(_silos.Length == 0, "Redis and PostgreSQL are needed.");
        foreach (var silo in _silos) await silo.StartAsync(Cancel);

        // The stall lasts until another silo would have voted.
        await _silos[2].FreezeAsync(Cancel);
        await Eventually.HoldsAsync(() => _silos.Any(silo => silo.Output.Contains("but its process exists", StringComparison.Ordinal)));
        await _silos[2].ThawAsync(Cancel);
        await AddAsync(_silos[2], 20);
        await AssertAllActiveAsync();

        await _silos[2].FreezeAsync(Cancel);
        await MeasureRemovalAsync("frozen", active: 2);
        _silos[2].Kill();
        _silos[1].Kill();
        await MeasureRemovalAsync("killed", active: 1);
    }

    private static Task Spin(CancellationToken over) => Task.Factory.StartNew(
        () =>
        {
            while (!over.IsCancellationRequested) Thread.SpinWait(1000);
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private static Task AddAsync(NodeProcess silo, int count) => Parallel.ForAsync(
        0,
        count,
        new ParallelOptions { MaxDegreeOfParallelism = 32 },
        async (i, _) => await Eventually.HoldsAsync(async () =>
        {
            var path = $"/v1/entities/counter/{i}/commands/add";
            var (status, _) = await silo.Http.SendAsync(HttpMethod.Post, path, new { amount = 1 }, ("Idempotency-Key", $"{silo.Port}"));
            return (int)status == 200;
        }));

    private async Task MeasureRemovalAsync(string how, int active)
    {
        var started = Stopwatch.GetTimestamp();
        await Eventually.ReadAsync(CountActiveAsync, count => count == active);
        var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
        TestContext.Current.TestOutputHelper?.WriteLine($"A {how} silo was removed after {seconds:0.0} s.");
    }

    private async Task AssertAllActiveAsync()
    {
        Assert.All(_silos, silo => Assert.False(silo.HasEnded, silo.Output));
        Assert.Equal(3, await Eventually.ReadAsync(CountActiveAsync, count => count is not null));
    }

    private async Task<int?> CountActiveAsync()
    {
        var (status, cluster) = await _silos[0].Http.SendAsync(HttpMethod.Get, "/v1/cluster");
        return (int)status == 200 ? cluster.GetProperty("silos").EnumerateArray().Count(silo => silo.Text("status") == "active") : null;
    }
}
