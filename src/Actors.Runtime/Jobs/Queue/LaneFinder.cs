using Actors.Storage.Queries;

namespace Actors.Jobs;

/// <summary>
/// Finds the jobs of a class that wait behind the backlog of full locks. It walks over the due jobs once, and knows a lane while that has
/// a job which the walk has passed. It reads only the first jobs of those lanes. Use it only on the scheduler of the queue's grain.
/// </summary>
/// <param name="name">The name of the jobs.</param>
/// <param name="reader">Reads the databases.</param>
/// <param name="period">How often every silo asks.</param>
internal sealed class LaneFinder(string name, QueueReader reader, TimeSpan period)
{
    private const int StepLength = 2_000;
    private const int CheckedLanesMax = 500;

    /// <summary>A step of the walk ends when this many lanes may have room.</summary>
    private const int OpenLanesMax = 100;

    /// <summary>The walk rests while this many lanes may have room. Each has an older job than those that it would find.</summary>
    private const int OpenLanesMin = 50;

    private static readonly TimeProvider Time = TimeProvider.System;

    /// <summary>The time of a job is a little older than its commit, so the walk reads this much again.</summary>
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(2);

    private readonly HashSet<string?> _lanes = [];
    private EntryScan _nextStep = QueueEntries.Oldest(name, from: null, StepLength);
    private DateTimeOffset _reached;
    private string? _lastChecked;
    private long? _walkedAt;
    private long _checkedAt = Time.GetTimestamp();

    /// <summary>Whether the walk has yet to reach some jobs whose time has come.</summary>
    internal bool IsBehind => _walkedAt is null;

    /// <summary>Returns the first jobs of each lane, as far as the walk has come.</summary>
    /// <param name="perLane">How many of each lane.</param>
    /// <param name="isFull">Whether a lock had no room when it was last asked.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    internal async Task<List<QueuedJob>> ReadHeadsAsync(int perLane, Func<string, bool> isFull, CancellationToken cancellationToken)
    {
        var open = _lanes.Count(lane => lane is null || !isFull(lane));
        var isWalkDue = _walkedAt is not { } walked || Time.GetElapsedTime(walked) >= period / 4;
        if (open < OpenLanesMin && isWalkDue) await WalkAsync(OpenLanesMax - open, cancellationToken);
        if (Time.GetElapsedTime(_checkedAt) >= period / 2) await CheckAsync(cancellationToken);

        // The lane without a lock has the jobs that come back with theirs, at their first place.
        _lanes.Add(null);
        List<EntryScan> scans = [.. _lanes.Select(lane => QueueEntries.Lane(name, lane, perLane))];
        var parts = await reader.AskAllAsync((scanner, share) => scanner.ScanAsync(scans, share, cancellationToken));
        var found = parts.SelectMany(part => part).SelectMany(lane => lane).Select(head => QueueEntries.ReadHead(name, head));

        // A newer job would overtake the lanes that are not known yet. The walk finds its lane again.
        List<QueuedJob> heads = [.. found.Where(job => job.IsDue && job.At <= _reached)];
        _lanes.IntersectWith(heads.Select(job => job.Lock));
        return heads;
    }

    private async Task WalkAsync(int room, CancellationToken cancellationToken)
    {
        var parts = await reader.AskAllAsync((scanner, share) => scanner.ScanAsync([_nextStep], share, cancellationToken));
        var found = parts.SelectMany(part => part[0]).Select(entry => (entry.Entry, Job: QueueEntries.ReadOldest(name, entry)));
        var due = found.Where(one => one.Job.IsDue).OrderBy(one => one.Entry, StringComparer.Ordinal).Take(StepLength).ToList();
        foreach (var (index, (entry, job)) in due.Index())
        {
            if (job.At > _reached) _reached = job.At;
            if (_lanes.Add(job.Lock)) room--;
            if (room > 0 && index < StepLength - 1) continue;

            _nextStep = QueueEntries.After(name, entry, StepLength);
            _walkedAt = null;
            return;
        }

        // All jobs up to the database's time were read. A step without entries does not tell that time, and costs nothing to repeat.
        var now = parts.SelectMany(part => part[0]).Min(entry => (DateTimeOffset?)entry.Now);
        if (now is not null) _nextStep = QueueEntries.Oldest(name, now - Overlap, StepLength);
        _walkedAt = Time.GetTimestamp();
    }

    /// <summary>Goes round all lanes, some at a time. That finds a job which has got a place that the walk has passed.</summary>
    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var scan = QueueEntries.Heads(name, _lastChecked, CheckedLanesMax);
        var parts = await reader.AskAllAsync((scanner, share) => scanner.ScanGroupsAsync(scan, share, cancellationToken));
        _lastChecked = parts.Where(part => part.Count == CheckedLanesMax).Select(part => part[^1].Entry).Min(StringComparer.Ordinal);
        _checkedAt = Time.GetTimestamp();

        var heads = parts.SelectMany(part => part).Select(head => QueueEntries.ReadHead(name, head));
        var missed = heads.Where(job => job.At < _reached && !_lanes.Contains(job.Lock)).OrderBy(job => job.At);
        _lanes.UnionWith([.. missed.Take(OpenLanesMax).Select(job => job.Lock)]);
    }
}
