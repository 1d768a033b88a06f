using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Schedules;

/// <summary>
/// Logs each schedule once that no silo registers any more. It reads all schedules only after the silos have changed, because nothing else
/// adds or removes a registration.
/// </summary>
internal sealed partial class OrphanedScheduleMonitor(
    ScheduleOrphans orphans,
    StoreListings listings,
    StoreRecords records,
    IClusterMembershipService membership,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger<OrphanedScheduleMonitor> logger)
    : PeriodicService("look for schedules that no silo registers", time, logger)
{
    internal static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> _logged = [];
    private Dictionary<string, DateTimeOffset?> _ofOtherBuilds = [];
    private MembershipVersion? _readFor;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await WhenStartedAsync(lifetime, stoppingToken).ConfigureAwait(false);
        await RepeatAsync(CheckAsync, Period, stoppingToken).ConfigureAwait(false);
    }

    private async Task CheckAsync(CancellationToken stopping)
    {
        var silos = membership.CurrentSnapshot.Version;
        if (_readFor != silos) _ofOtherBuilds = await ReadAllAsync(stopping).ConfigureAwait(false);
        _readFor = silos;
        foreach (var (name, registeredAt) in _ofOtherBuilds)
        {
            if (!await orphans.IsOrphanedAsync(name, registeredAt, stopping).ConfigureAwait(false)) _logged.Remove(name);
            else if (!_logged.Contains(name)) await ReportAsync(name, stopping).ConfigureAwait(false);
        }
    }

    private async Task<Dictionary<string, DateTimeOffset?>> ReadAllAsync(CancellationToken stopping)
    {
        Dictionary<string, DateTimeOffset?> found = [];
        var query = new RecordQuery { Kind = GrainTypes.Schedule };
        await foreach (var record in RecordScans.ByKey(listings, query, stopping).ConfigureAwait(false))
        {
            var registeredAt = ScheduleState.Type.Read(record).RegisteredAt;
            if (orphans.IsOfOtherBuild(record.Key.Key, registeredAt)) found[record.Key.Key] = registeredAt;
        }

        return found;
    }

    /// <summary>An operator may have deleted or put the schedule since it was read.</summary>
    private async Task ReportAsync(string name, CancellationToken stopping)
    {
        var row = await records.ReadAsync(RecordKey.Create(GrainTypes.Schedule, name), stopping).ConfigureAwait(false);
        if (row.Record is { } record && ScheduleState.Type.Read(record).RegisteredAt is not null) LogOrphaned(Logger, name);
        _logged.Add(name);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "No running silo registers the schedule '{Schedule}' any more, but it still exists. "
            + "Delete it with 'actors schedule delete', or register it again with AddSchedule.")]
    private static partial void LogOrphaned(ILogger logger, string schedule);
}
