namespace Actors.Benchmarks.Nodes;

/// <summary>One start of a silo, and the load that follows.</summary>
/// <param name="ReadySeconds">From the start of the process to the first 200 of /readyz.</param>
/// <param name="ProcessorSeconds">What the silo has used until then.</param>
/// <param name="FirstRate">Commands per second from then on.</param>
/// <param name="WarmRate">Commands per second after the warm-up.</param>
internal sealed record ColdStart(double ReadySeconds, double ProcessorSeconds, double FirstRate, double WarmRate)
{
    internal static ColdStart Mean(IReadOnlyList<ColdStart> starts) => new(
        starts.Average(start => start.ReadySeconds),
        starts.Average(start => start.ProcessorSeconds),
        starts.Average(start => start.FirstRate),
        starts.Average(start => start.WarmRate));
}
