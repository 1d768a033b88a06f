using Actors.Benchmarks.Clusters;
using Actors.Benchmarks.Locking;
using Actors.Benchmarks.Reports;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Scale;

/// <summary>What an addition costs with 1, 2 and 4 silos on 1, 2 and 4 PostgreSQL servers, at the same offered rates.</summary>
internal sealed class ScaleBench : IAsyncDisposable
{
    private const int Rounds = 3;

    private static readonly int[] Sizes = [1, 2, 4];
    private static readonly double[] Rates = [500, 2000];
    private static readonly (int Silos, int Databases)[] Fitted = [(1, 1), (1, 4), (2, 2), (4, 1)];
    private static readonly (int Silos, int Databases)[] Calculated = [(4, 4), (10, 4), (20, 8), (32, 8), (50, 16), (100, 16), (1000, 128)];

    // The same for every size, so that only the size differs. Tiered compilation takes each silo over 10 s of processor
    // time, which would be measured instead of the additions.
    private static readonly Dictionary<string, string> Runtime = new()
    {
        [ClusterSide.Processors] = "1",
        ["DOTNET_TieredCompilation"] = "0",
    };

    private readonly RedisServer _redis;
    private readonly List<PostgresServer> _servers = [];

    private ScaleBench(RedisServer redis) => _redis = redis;

    /// <summary>Measures each shape for <paramref name="length"/>, divided into rounds.</summary>
    internal static async Task RunAsync(TimeSpan length, CancellationToken cancellationToken)
    {
        var redis = await RedisServer.TryStartAsync(cancellationToken) ?? throw new InvalidOperationException(ServerBinaries.RedisMissing);
        await using var bench = new ScaleBench(redis);
        while (bench._servers.Count < Sizes[^1])
        {
            var server = await PostgresServer.TryStartAsync(cancellationToken);
            bench._servers.Add(server ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing));
        }

        var measured = new List<Measurement>();
        foreach (var (silos, databases) in Sizes.SelectMany(silos => Sizes.Select(databases => (silos, databases))))
        {
            Console.WriteLine($"Measuring silos: {silos}, databases: {databases}");
            measured.AddRange(await bench.RunClusterAsync(silos, databases, length / Rounds, cancellationToken));
        }

        Report(measured);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers) await server.DisposeAsync();
        await _redis.DisposeAsync();
    }

    private static void Report(IReadOnlyList<Measurement> measured)
    {
        var fitted = measured.Where(one => Fitted.Contains((one.Shape.Silos, one.Shape.Databases))).ToList();
        var model = new ScaleModel(fitted);
        Console.WriteLine(ScaleTables.Of(model));
        Console.WriteLine("Measured, and used to fit the model. Its errors are in parentheses.");
        Console.WriteLine(ScaleTables.Of(model, fitted));
        Console.WriteLine("Measured, and unknown to the model.");
        Console.WriteLine(ScaleTables.Of(model, [.. measured.Except(fitted)]));

        // Without a cost for each row, a database would have no limit.
        if (model.DatabasePerRow <= 0)
        {
            Console.WriteLine("No limits are calculated: these commits have too few rows to show what a row costs. Use more cores.");
            return;
        }

        Console.WriteLine($"Calculated additions/s: {LargeCluster.Cores} cores each, commits of up to {LargeCluster.Period * 1000} ms.");
        var large = Calculated.Select(size => new Shape(size.Silos, size.Databases, IsPlaced: false, Rate: 0));
        Console.WriteLine(ScaleTables.Of(new LargeCluster(model), large));
    }

    private async Task<IReadOnlyList<Measurement>> RunClusterAsync(
        int silos, int databases, TimeSpan length, CancellationToken cancellationToken)
    {
        var name = $"scale-{silos}-{databases}";
        var addresses = await Task.WhenAll(_servers.Take(databases).Select(server => server.CreateDatabaseAsync(name, cancellationToken)));
        IReadOnlyList<Measurement> measured;
        await using (var side = await ClusterSide.StartAsync(name, silos, _redis, addresses, Runtime, hasFront: false, cancellationToken))
        {
            measured = await RunRoundsAsync(side, databases, length, cancellationToken);
        }

        // Otherwise the next cluster would pay for vacuuming them.
        var drop = $"drop database \"{name}\" with (force)";
        foreach (var server in _servers.Take(databases)) await server.ExecuteAsync(drop, cancellationToken);
        return measured;
    }

    private async Task<IReadOnlyList<Measurement>> RunRoundsAsync(
        ClusterSide side, int databases, TimeSpan length, CancellationToken cancellationToken)
    {
        List<OfferedLoad> loads = [await OfferedLoad.StartAsync(side, isPlaced: false, cancellationToken)];
        if (side.Silos > 1) loads.Add(await OfferedLoad.StartAsync(side, isPlaced: true, cancellationToken));
        var warmUp = TimeSpan.FromSeconds(4);
        foreach (var load in loads) await load.RunAsync(Rates[^1], warmUp / loads.Count);

        var servers = _servers.Take(databases).Select(server => ("PostgreSQL", (ServerProcess)server)).ToList();
        var rounds = new List<Measurement>();
        var commits = await side.ReadCommitsAsync(cancellationToken);
        var turns = Rates.SelectMany(rate => loads.Select(load => (rate, load))).ToList();
        foreach (var (rate, load) in Enumerable.Repeat(turns, Rounds).SelectMany(round => round))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var meter = ProcessorMeter.Start([.. side.Processes, .. servers]);
            var latencies = await load.RunAsync(rate, length);
            var processors = meter.Read().ToLookup(process => process.Name, process => process.Seconds / latencies.Length);
            var before = commits;
            commits = await side.ReadCommitsAsync(cancellationToken);
            double count = commits.Count - before.Count;
            rounds.Add(new Measurement(
                new Shape(side.Silos, databases, load.IsPlaced, rate), latencies.Length / count, (commits.Seconds - before.Seconds) / count,
                processors["silo"].Sum(), processors["PostgreSQL"].Sum(), processors["load"].Sum(),
                await side.ConnectionsAsync(cancellationToken), latencies.Order().ElementAt(latencies.Length / 2).TotalSeconds));
        }

        var (stored, acknowledged) = (await side.SumAsync(cancellationToken), loads.Sum(load => load.Acknowledged));
        if (stored != acknowledged) throw new InvalidOperationException($"The counters hold {stored} of {acknowledged} additions.");
        return [.. rounds.GroupBy(round => round.Shape).Select(shape => Measurement.MedianOf([.. shape]))];
    }
}
