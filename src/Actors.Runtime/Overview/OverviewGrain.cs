using System.Collections.Immutable;
using Actors.Cluster;
using Actors.Jobs;
using Actors.Outboxes;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Overview;

/// <summary>
/// Shares one overview among all callers. It is not safe against a second activation, and need not be: that would only determine the overview
/// twice. Without callers nothing happens.
/// </summary>
[Reentrant, GrainType(GrainTypes.Overview)]
internal sealed class OverviewGrain(
    OverviewReader reader,
    ScheduleSurvey schedules,
    StoreAdministration store,
    SiloCalls<IBadRecordService> silos,
    IGrainFactory grains,
    TimeProvider time)
    : Grain, IOverviewGrain
{
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(1);

    // The counts take longer the more records there are. So they take about a twentieth of the time.
    private const int Pause = 20;

    // One slow read, such as the first on a busy machine, must not freeze the overview for a minute.
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(10);

    private readonly SharedReading<OverviewReading> _overview = new(
        reader.ReadAsync, took => TimeSpan.FromTicks(Math.Clamp(took.Ticks * Pause, AgeMax.Ticks, PauseMax.Ticks)) - took, time);

    // While messages have failed, each reading makes every instance of their application read its database.
    private readonly SharedReading<OutboxDescription[]> _outboxes = new(
        () => grains.GetGrain<IOutboxGrain>(OutboxRules.GrainKey).ListAsync(CancellationToken.None), _ => AgeMax, time);

    public async Task<ClusterOverview> DescribeAsync(CancellationToken cancellationToken)
    {
        // A reading from before an outage must not say that all is well.
        await store.AskAsync(one => one.PingAsync(cancellationToken));
        return (await _overview.GetAsync(cancellationToken)).Overview;
    }

    public async Task<ImmutableArray<Finding>> JudgeAsync(ClusterPart part, CancellationToken cancellationToken) => part switch
    {
        ClusterPart.Work => await JudgeWorkAsync(cancellationToken),
        ClusterPart.Schedules => await schedules.FindAsync().WaitAsync(cancellationToken),
        ClusterPart.Outboxes => [.. (await _outboxes.GetAsync(cancellationToken)).SelectMany(OutboxFindings.Of)],
        _ => throw new ArgumentOutOfRangeException(nameof(part), part, message: null),
    };

    private async Task<ImmutableArray<Finding>> JudgeWorkAsync(CancellationToken cancellationToken)
    {
        var reading = await _overview.GetAsync(cancellationToken);
        var classes = await grains.GetGrain<IJobStatisticsGrain>(JobStatistics.GrainKey).ListAsync(cancellationToken);
        var pauses = await grains.GetGrain<IJobPauseIndexGrain>("0").ListAsync(cancellationToken);

        // Last, because the readings above can have met bad records.
        var bad = await silos.AskAsync(silo => silo.JudgeAsync(), cancellationToken);
        return
        [
            .. ClusterFindings.Of(reading.Overview),
            .. SagaFindings.Of(reading),
            .. JobFindings.Of(reading, classes, pauses),
            .. SubscriptionFindings.Of(reading),
            .. reading.Overview.ScheduleProblems.Select(ScheduleFindings.Of),
            .. bad.Answers.SelectMany(findings => findings).DistinctBy(finding => finding.Cause),
        ];
    }
}
