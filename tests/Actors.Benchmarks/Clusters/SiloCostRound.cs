using System.Globalization;
using Actors.Benchmarks.Load;

namespace Actors.Benchmarks.Clusters;

/// <summary>One turn of a cluster.</summary>
/// <param name="Phase">The calls.</param>
/// <param name="SiloSeconds">The processor time of all its silos.</param>
/// <param name="DatabaseSeconds">The processor time of PostgreSQL.</param>
/// <param name="Counts">What its silos have counted meanwhile.</param>
internal sealed record SiloCostRound(Phase Phase, double SiloSeconds, double DatabaseSeconds, SiloCounts Counts)
{
    internal const string Header =
        """
        | work | build | silos | per second | CPU, µs: silos | PostgreSQL | sum, to one silo | commits | messages | work items | compiled |
        |---|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|
        """;

    private double SecondsPerCall => (SiloSeconds + DatabaseSeconds) / Phase.Latencies.Count;

    /// <summary>Returns the cells after the number of silos. All are for one call, but the compiled methods of all rounds.</summary>
    internal static string Describe(List<SiloCostRound> rounds, List<SiloCostRound> single)
    {
        var rate = Side.Median([.. rounds.Select(round => round.Phase.Rate)]);
        var ratio = Side.Median([.. rounds.Zip(single, (round, one) => round.SecondsPerCall / one.SecondsPerCall)]);
        var calls = rounds.Sum(round => round.Phase.Latencies.Count);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{rate:N0} | {Each(one => one.SiloSeconds * 1e6):N0} | {Each(one => one.DatabaseSeconds * 1e6):N0} | {ratio:0.00}x | "
            + $"{Each(one => one.Counts.Commits):0.00} | {Each(one => one.Counts.Messages):0.0} | {Each(one => one.Counts.WorkItems):0} | "
            + $"{rounds.Sum(one => one.Counts.Compilations):N0} |");

        double Each(Func<SiloCostRound, double> cost) => rounds.Sum(cost) / calls;
    }
}
