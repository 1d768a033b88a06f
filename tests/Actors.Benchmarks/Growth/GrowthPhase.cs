namespace Actors.Benchmarks.Growth;

/// <summary>What the writers met before, during or after a move, and the silo's highest resident memory.</summary>
internal sealed record GrowthPhase(TimeSpan Time, long Writes, long Failed, TimeSpan Longest, double Megabytes)
{
    internal double Rate => Writes / Time.TotalSeconds;
}
