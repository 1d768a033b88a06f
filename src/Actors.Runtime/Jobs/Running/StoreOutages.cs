using System.Collections.Immutable;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>
/// Knows in which databases outcomes wait to be stored. No job of those begins, because it might have to run again. It also sums the faults
/// up for the log. Use it only on the <see cref="JobLoop"/>.
/// </summary>
internal sealed partial class StoreOutages(
    StoreRecords store, JobBacklogs backlogs, [FromKeyedServices(Clocks.Real)] TimeProvider realTime, ILogger<StoreOutages> logger)
{
    internal const string Reason = "It waits until the store accepts the outcomes of earlier jobs.";

    private readonly Dictionary<int, int> _unstored = [];
    private readonly LogThrottle _outcomeWarnings = new(realTime);
    private readonly LogThrottle _claimWarnings = new(realTime);

    internal ImmutableArray<int> Databases => [.. _unstored.Keys];

    internal bool Blocks(RecordKey key) => _unstored.Count > 0 && _unstored.ContainsKey(store.DatabaseOf(key));

    /// <summary>Notes that the outcome of a job could not be stored. Returns its database, for <see cref="End"/>.</summary>
    internal int Begin(RecordKey key)
    {
        var database = store.DatabaseOf(key);
        _unstored[database] = _unstored.GetValueOrDefault(database) + 1;
        return database;
    }

    internal void End(int database)
    {
        if (--_unstored[database] > 0) return;
        _unstored.Remove(database);
        foreach (var backlog in backlogs.All) backlogs.NoteReady(backlog.Job);
    }

    internal void ReportOutcome(RecordFaultException fault)
    {
        if (_outcomeWarnings.TryPass()) LogUnstored(_unstored.Values.Sum(), CauseOf(fault));
    }

    internal void ReportClaim(string name, RecordFaultException fault)
    {
        if (_claimWarnings.TryPass()) LogNotClaimed(name, CauseOf(fault));
    }

    private static string CauseOf(RecordFaultException fault) => (fault.Cause ?? fault).GetBaseException().Message;

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The outcomes of jobs cannot be stored. Waiting on this silo: {Count}. It keeps trying, and begins no job of their "
            + "database meanwhile. The cause: {Cause}")]
    private partial void LogUnstored(int count, string cause);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Jobs such as '{Job}' cannot begin, and stay in the queue. The cause: {Cause}")]
    private partial void LogNotClaimed(string job, string cause);
}

/// <summary>Lets one log entry a minute speak for all of its kind.</summary>
internal sealed class LogThrottle(TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private long? _passedAt;

    internal bool TryPass()
    {
        if (_passedAt is { } last && time.GetElapsedTime(last) < Period) return false;
        _passedAt = time.GetTimestamp();
        return true;
    }
}
