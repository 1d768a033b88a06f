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

    private Task<ClusterOverview>? _latest;
    private long _nextAt;

    public Task<ClusterOverview> DescribeAsync(CancellationToken cancellationToken)
    {
        if (_latest is null or { IsFaulted: true } || (_latest.IsCompleted && time.GetTimestamp() >= _nextAt)) _latest = ReadAsync();
        return _latest.WaitAsync(cancellationToken);
    }

    private async Task<ClusterOverview> ReadAsync()
    {
        var started = time.GetTimestamp();
        var overview = await reader.ReadAsync();
        var seconds = Math.Clamp(time.GetElapsedTime(started).TotalSeconds * Pause, AgeMax.TotalSeconds, PauseMax.TotalSeconds);
        _nextAt = started + (long)(seconds * time.TimestampFrequency);
        return overview;
    }
}
