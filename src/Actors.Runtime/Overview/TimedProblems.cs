using System.Collections.Immutable;
using Actors.Entities;
using Actors.Records;
using Actors.Schedules;
using Actors.Storage;

namespace Actors.Overview;

/// <summary>Finds the timers and schedules that need attention. Both are in an index, so healthy ones cost nothing.</summary>
internal static class TimedProblems
{
    private const int ItemsMax = 100;

    internal static async Task<ImmutableArray<TimerProblem>> FindTimersAsync(StoreListings store)
    {
        var query = new RecordQuery { Kind = EntityAttribute.KindPrefix, KindIsPrefix = true, Tag = TimerMachine.FailedTag };
        return [.. await Scan(store, query).ReadEach(store, TimerOf).ToListAsync()];
    }

    internal static async Task<ImmutableArray<ScheduleProblem>> FindSchedulesAsync(StoreListings store)
    {
        var query = new RecordQuery { Kind = GrainTypes.Schedule, Status = ScheduleState.Failing };
        return [.. await Scan(store, query).ReadEach(store, ScheduleOf).ToListAsync()];
    }

    private static IAsyncEnumerable<StoredRecord> Scan(StoreListings store, RecordQuery query)
        => RecordScans.ByKey(store, query with { Limit = ItemsMax }, CancellationToken.None).Take(ItemsMax);

    /// <summary>Returns null if a handler has set the tag itself.</summary>
    private static TimerProblem? TimerOf(StoredRecord record)
    {
        var failed = EntityState.Type.Read(record).TimersAndSends.Where(timer => timer.Failure is not null);
        if (failed.MinBy(timer => timer.DueAt) is not { } oldest) return null;
        var type = record.Key.Kind[EntityAttribute.KindPrefix.Length..];
        return new TimerProblem(type, record.Key.Key, oldest.Name, oldest.Failure!.Code, oldest.DueAt);
    }

    private static ScheduleProblem ScheduleOf(StoredRecord record)
    {
        var run = ScheduleState.Type.Read(record).Runs[0];
        return new ScheduleProblem(record.Key.Key, run.Code!, run.DueAt);
    }
}
