using Actors.Benchmarks.Load;

namespace Actors.Benchmarks.Jobs;

/// <summary>Lets sides take turns, so that a drift of the machine meets all alike.</summary>
internal static class Turns
{
    /// <summary>Each round begins with another side.</summary>
    internal static IEnumerable<T> Of<T>(IReadOnlyList<T> sides, int rounds)
        => Enumerable.Range(0, rounds * sides.Count).Select(turn => sides[(turn + (turn / sides.Count)) % sides.Count]);

    /// <summary>The median of the rounds' ratios.</summary>
    internal static double Ratio<T>(IEnumerable<T> ours, IEnumerable<T> theirs, Func<T, double> figure)
        => Side.Median([.. ours.Zip(theirs, (one, other) => figure(one) / figure(other))]);
}
