using Orleans.Concurrency;

namespace Actors.Overview;

/// <summary>
/// Shares one overview among all callers. It is not safe against a second activation, and need not be: that would only determine the overview
/// twice. Without callers nothing happens.
/// </summary>
[Reentrant, GrainType(Records.GrainTypes.Overview)]
internal sealed class OverviewGrain(OverviewReader reader, TimeProvider time) : Grain, IOverviewGrain
{
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(1);

    // The counts take longer the more records there are. So they take about a twentieth of the time.
    private const int Pause = 20;

    // One slow read, such as the first on a busy machine, must not freeze the overview for a minute.
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(10);

    private readonly Records.SharedReading<ClusterOverview> _overview = new(
        reader.ReadAsync, took => TimeSpan.FromTicks(Math.Clamp(took.Ticks * Pause, AgeMax.Ticks, PauseMax.Ticks)) - took, time);

    public Task<ClusterOverview> DescribeAsync(CancellationToken cancellationToken) => _overview.GetAsync(cancellationToken);
}
