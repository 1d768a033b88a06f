using System.Globalization;
using Actors.Benchmarks.Load;

namespace Actors.Benchmarks.Requests;

/// <summary>One turn of a side.</summary>
/// <param name="Phase">The calls.</param>
/// <param name="Seconds">The processor time, by process.</param>
/// <param name="Commits">The silo's commits.</param>
/// <param name="Bytes">What the silo has allocated.</param>
internal sealed record RequestRound(Phase Phase, IReadOnlyDictionary<string, double> Seconds, double? Commits, double? Bytes)
{
    internal const string Header =
        """
        | work | callers | side | per second | p50, ms | p99, ms | this build to it | CPU, µs: silo | PostgreSQL | load | commits | kB |
        |---|---:|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|
        """;

    /// <summary>Returns the cells after the side's name. Costs are those of one call.</summary>
    internal static string Describe(List<RequestRound> rounds, List<RequestRound> ours)
    {
        var side = Side.Of([.. rounds.Select(round => round.Phase)]);
        var ratio = Side.Median([.. ours.Zip(rounds, (our, other) => our.Phase.Rate / other.Phase.Rate)]);
        double calls = rounds.Sum(round => round.Phase.Latencies.Count);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{side.Rate:N0} | {side.P50.TotalMilliseconds:0.00} | {side.P99.TotalMilliseconds:0.0} | {ratio:0.00}x | {Micros("silo"):0} | "
            + $"{Micros("database"):0} | {Micros("load"):0} | {Each(one => one.Commits):0.00} | {Each(one => one.Bytes / 1000):0} |");

        double? Micros(string process) => Each(round => round.Seconds.TryGetValue(process, out var seconds) ? seconds * 1e6 : null);

        double? Each(Func<RequestRound, double?> cost) => cost(rounds[0]) is null ? null : rounds.Sum(cost) / calls;
    }
}
