namespace Actors.Benchmarks.Scale;

/// <summary>What an addition took in one shape. Times are in seconds.</summary>
/// <param name="Shape">The cluster and its load.</param>
/// <param name="Rows">Additions per commit.</param>
/// <param name="CommitTime">From sending a commit to its response, on average.</param>
/// <param name="SiloCpu">Processor time of all silos for an addition.</param>
/// <param name="DatabaseCpu">The same of all databases.</param>
/// <param name="LoadCpu">The same of this process.</param>
/// <param name="Connections">The silos' connections to all databases.</param>
/// <param name="Latency">The median time until an addition was acknowledged.</param>
internal sealed record Measurement(
    Shape Shape, double Rows, double CommitTime, double SiloCpu, double DatabaseCpu, double LoadCpu, double Connections, double Latency)
{
    /// <summary>The median of each figure in the rounds of one shape.</summary>
    internal static Measurement MedianOf(IReadOnlyList<Measurement> rounds)
    {
        return new Measurement(
            rounds[0].Shape, Median(round => round.Rows), Median(round => round.CommitTime), Median(round => round.SiloCpu),
            Median(round => round.DatabaseCpu), Median(round => round.LoadCpu), Median(round => round.Connections),
            Median(round => round.Latency));

        double Median(Func<Measurement, double> figure) => Load.Side.Median([.. rounds.Select(figure)]);
    }
}
