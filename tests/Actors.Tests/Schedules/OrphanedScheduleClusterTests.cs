using Actors.Entities.Counters;
using Actors.Schedules;
using Actors.Tests.Jobs;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace Actors.Tests.Schedules;

/// <summary>A web server judges a schedule that only a worker registers.</summary>
[SecondTier]
public sealed class OrphanedScheduleClusterTests(JobClusterTests.Silos silos) : IClassFixture<JobClusterTests.Silos>
{
    private static readonly Schedule Rare = new(ScheduleTarget.Send("runs", new Counter.Add(1))) { Cron = "0 0 29 2 *" };

    [Fact]
    public async Task A_schedule_may_run_and_is_no_orphan_exactly_while_one_silo_registers_it()
    {
        var web = silos.Cluster.Silos[0].ServiceProvider;
        var orphans = web.GetRequiredService<ScheduleOrphans>();
        var membership = web.GetRequiredService<IClusterMembershipService>();
        var state = new ScheduleState { Schedule = Rare, Start = DateTimeOffset.UtcNow, Revision = 1, RegisteredAt = DateTimeOffset.UtcNow };

        // Each deployment stops the only worker before it starts the next.
        for (var deployment = 0; deployment < 2; deployment++)
        {
            var worker = await silos.StartAsync(actors => actors.AddSchedule("digest", Rare));
            await Eventually.HoldsAsync(() => membership.CurrentSnapshot.GetSiloStatus(worker.SiloAddress) == SiloStatus.Active);
            await silos.Cluster.SettleAsync(cancellationToken: Cancel);
            Assert.Equal((true, false), await JudgeAsync());

            await silos.Cluster.StopSiloAsync(worker, Cancel);
            await Eventually.HoldsAsync(() => membership.CurrentSnapshot.GetSiloStatus(worker.SiloAddress) != SiloStatus.Active);
            Assert.Equal((false, true), await JudgeAsync());
        }

        async Task<(bool MayRun, bool IsOrphaned)> JudgeAsync()
            => (await orphans.MayRunAsync("digest", state, Cancel), (await orphans.DescribeAsync("digest", state, Cancel)).IsOrphaned);
    }
}
