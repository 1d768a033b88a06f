using Actors.Entities;
using Actors.Erasure;
using Actors.Feed;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Locks;
using Actors.RateLimits;
using Actors.Schedules;
using Actors.Sessions;
using Actors.Storage;
using Actors.Sweeping;

namespace Actors.Hosting;

/// <summary>
/// Starts all counters at 0 when the silo starts. Otherwise a counter would first appear with its first increment, and alerts, which
/// compare values, would miss that increment.
/// </summary>
internal sealed class InstrumentsStartup(EntityRegistry entities) : LifecycleService
{
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        EntityInstruments.Begin();
        foreach (var type in entities.TypeNamesOfUsers) EntityInstruments.Begin(type);
        FeedInstruments.Begin();
        LeaderInstruments.Begin();
        LockInstruments.Begin();
        PartitionInstruments.Begin();
        PurgeInstruments.Begin();
        RateLimitInstruments.Begin();
        ScheduleInstruments.Begin();
        SessionInstruments.Begin();
        StoreInstruments.Begin();
        SweepInstruments.Begin();
        return Task.CompletedTask;
    }
}
