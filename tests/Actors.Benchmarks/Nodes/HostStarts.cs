using System.Diagnostics;
using Actors.Benchmarks.Load;
using Actors.Testing;
using Orleans.TestingHost;
using static System.FormattableString;

namespace Actors.Benchmarks.Nodes;

/// <summary>What a test pays for a host of its own, beside Orleans' test cluster with one silo and without Actors.</summary>
internal static class HostStarts
{
    private const int Rounds = 9;

    internal static async Task RunAsync(CancellationToken cancellationToken)
    {
        // The first start in a process also compiles the code, which the others find ready.
        var first = await StartOursAsync(cancellationToken);
        await StartBareAsync(cancellationToken);

        List<(double Ours, double Bare)> rounds = [];
        for (var round = 0; round < Rounds; round++)
        {
            rounds.Add((await StartOursAsync(cancellationToken), await StartBareAsync(cancellationToken)));
        }

        var ours = Side.Median([.. rounds.Select(round => round.Ours)]);
        var bare = Side.Median([.. rounds.Select(round => round.Bare)]);
        var ratio = Side.Median([.. rounds.Select(round => round.Ours / round.Bare)]);
        Console.WriteLine("| first ActorsTestHost | later ones | InProcessTestCluster | ratio |");
        Console.WriteLine("|---:|---:|---:|---:|");
        Console.WriteLine(Invariant($"| {first:0.00} s | {ours:0.00} s | {bare:0.00} s | {ratio:0.00} |"));
    }

    /// <summary>Returns the seconds until the first response, because ASP.NET Core builds its routes for the first request.</summary>
    private static async Task<double> StartOursAsync(CancellationToken cancellationToken)
    {
        var started = Stopwatch.StartNew();
        await using var host = await ActorsTestHost.StartAsync();
        await host.Http.GetStringAsync("/v1/locks/first", cancellationToken);
        return started.Elapsed.TotalSeconds;
    }

    private static async Task<double> StartBareAsync(CancellationToken cancellationToken)
    {
        var started = Stopwatch.StartNew();
        var builder = new InProcessTestClusterBuilder(1);
        builder.Options.ConfigureFileLogging = false;
        await using var cluster = builder.Build();
        await cluster.DeployAsync(cancellationToken);
        return started.Elapsed.TotalSeconds;
    }
}
