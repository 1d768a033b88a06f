using Actors.Entities.Counters;
using Actors.Jobs;
using Actors.Schedules;
using Actors.Tests.Jobs;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.TestingHost;

namespace Actors.Tests.Schedules;

/// <summary>A web server judges a schedule that only a worker registers. The grace passes on a clock of the test.</summary>
[SecondTier]
public sealed class OrphanedScheduleClusterTests(JobClusterTests.Silos silos) : IClassFixture<JobClusterTests.Silos>
{
    private static readonly Schedule Rare = new(ScheduleTarget.Send("runs", new Counter.Add(1))) { Cron = "0 0 29 2 *" };

    [Fact]
    public async Task Only_a_schedule_that_stays_without_a_silo_is_reported()
    {
        var web = silos.Cluster.Silos[0].ServiceProvider;
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(1));
        var orphans = ActivatorUtilities.CreateInstance<ScheduleOrphans>(web, (TimeProvider)clock);
        var almost = ScheduleOrphans.Grace - TimeSpan.FromSeconds(1);
        Assert.False(web.GetRequiredService<JobSilos>().IsAlone);

        // Each deployment stops the only worker before it starts the next.
        for (var deployment = 0; deployment < 2; deployment++)
        {
            var worker = await silos.StartAsync(actors => actors.AddSchedule("digest", Rare));
            await silos.Cluster.SettleAsync(cancellationToken: Cancel);
            Assert.False(await IsOrphanedAfterAsync(TimeSpan.FromDays(1)));
            await StopAsync(worker);
            Assert.False(await IsOrphanedAfterAsync(almost));
        }

        Assert.True(await IsOrphanedAfterAsync(TimeSpan.FromSeconds(1)));

        async Task<bool> IsOrphanedAfterAsync(TimeSpan time)
        {
            await orphans.IsOrphanedAsync("digest", DateTimeOffset.UnixEpoch, Cancel);
            clock.Advance(time);
            return await orphans.IsOrphanedAsync("digest", DateTimeOffset.UnixEpoch, Cancel);
        }

        async Task StopAsync(InProcessSiloHandle worker)
        {
            await silos.Cluster.StopSiloAsync(worker, Cancel);
            var membership = web.GetRequiredService<IClusterMembershipService>();
            await Eventually.HoldsAsync(() => membership.CurrentSnapshot.GetSiloStatus(worker.SiloAddress) != SiloStatus.Active);
        }
    }
}
