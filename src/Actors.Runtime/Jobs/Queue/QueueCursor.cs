using Actors.Storage;

namespace Actors.Jobs;

/// <summary>
/// Reads the queue of one class in one database, from where it has stopped. Each job before the cursor was dealt, is in
/// <see cref="Found"/>, or is in a lane that the cursor has passed because it was full. Such a lane has its own cursor. It does no I/O.
/// </summary>
/// <param name="kind">The kind of the rows.</param>
/// <param name="period">How often every silo asks.</param>
/// <param name="time">The clock of that period.</param>
internal sealed class QueueCursor(string kind, TimeSpan period, TimeProvider time)
{
    /// <summary>How many jobs are read beyond those that are wanted, because their lanes can be full.</summary>
    private const int Spare = 32;

    private const int SkippedLanesMax = 1_000;

    /// <summary>Beginning again from the front costs about a twentieth of the time.</summary>
    private const int RestartPause = 20;

    private static readonly TimeSpan RestartPeriodMax = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, QueuedRecord> _found = [];
    private readonly Dictionary<string, PassedLane> _passed = [];
    private QueuePosition? _position;
    private DateTimeOffset? _goBackTo;
    private bool _hasMore;
    private long _restartedAt = time.GetTimestamp();
    private TimeSpan _readTime;

    /// <summary>Whether a read is under way. Its answer counts however late it comes.</summary>
    internal bool IsReading { get; private set; }

    /// <summary>The jobs that were read, and not dealt yet.</summary>
    internal IEnumerable<QueuedRecord> Found => _found.Values;

    internal IEnumerable<string> PassedLanes => _passed.Keys;

    /// <summary>Lets the next read find a job that has got a place which a cursor may have passed.</summary>
    internal void GoBackTo(DateTimeOffset place)
    {
        if (_goBackTo is null || place < _goBackTo) _goBackTo = place;
    }

    internal void Remove(QueuedRecord job) => _found.Remove(job.Key);

    /// <summary>Leaves a job, and all that follow in its lane, until that lane has room.</summary>
    internal void Pass(QueuedRecord job)
    {
        Remove(job);

        // A key's beginning sorts before it.
        var before = new QueuePosition(job.ReadyAt, job.Key[..^(char.IsLowSurrogate(job.Key[^1]) ? 2 : 1)]);
        if (!_passed.TryGetValue(job.Lane!, out var lane)) _passed[job.Lane!] = lane = new() { After = before, Oldest = job.ReadyAt };
        lane.After = Earlier(lane.After, before);
        if (job.ReadyAt < lane.Oldest) lane.Oldest = job.ReadyAt;
    }

    /// <summary>Whether another read may find a job that can run.</summary>
    internal bool MayHaveMore(JobDemand demand, Lanes lanes) => !IsReading && (_hasMore || OpenLanes(demand, lanes).Any());

    /// <summary>Returns the scans that a request needs. If there are any, <see cref="End"/> must follow.</summary>
    internal List<QueueScan> Begin(JobDemand demand, Lanes lanes)
    {
        var hasGoneBack = RestartIfDue() | ApplyGoingBack();
        List<QueueScan> scans = [];
        var limit = demand.Wanted + 1 + lanes.TakenCount;
        if (hasGoneBack || _found.Count <= demand.Wanted)
        {
            var skipped = _passed.Keys.Take(SkippedLanesMax);
            scans.Add(new QueueScan(kind, limit + Spare) { After = _position, SkippedLanes = [.. skipped] });
        }

        if (demand.HoldPermits is not null) scans.Add(new QueueScan(kind, limit) { Lane = JobState.HoldersLane });
        foreach (var (lane, passed) in OpenLanes(demand, lanes).OrderBy(lane => lane.Value.Oldest).Take(demand.Wanted + 1))
        {
            var size = Math.Min(lanes.SizeOf(lane, demand.HoldPermits ?? int.MaxValue), limit);
            scans.Add(new QueueScan(kind, size + 1) { Lane = lane, After = passed.After });
        }

        IsReading = scans.Count > 0;
        return scans;
    }

    /// <summary>Takes the answers to the scans.</summary>
    /// <param name="answers">Each scan with its jobs. Empty if the read has failed.</param>
    /// <param name="now">The database's clock during the read.</param>
    /// <param name="took">How long the read has taken.</param>
    internal void End(IReadOnlyList<(QueueScan Scan, IReadOnlyList<QueuedRecord> Jobs)> answers, DateTimeOffset now, TimeSpan took)
    {
        IsReading = false;
        _readTime += took;
        if (answers.Count == 0) _hasMore = false;

        foreach (var (scan, jobs) in answers)
        {
            foreach (var job in jobs) _found[job.Key] = job;

            QueuePosition? last = jobs.Count == scan.Limit ? new QueuePosition(jobs[^1].ReadyAt, jobs[^1].Key) : null;
            if (scan.Lane is null) (_position, _hasMore) = (last ?? new QueuePosition(now, ""), last is not null);
            else if (scan.Lane != JobState.HoldersLane) Advance(scan, last);
        }
    }

    private static QueuePosition? Earlier(QueuePosition? one, QueuePosition other)
    {
        if (one is not { } first) return null;
        if (first.ReadyAt != other.ReadyAt) return first.ReadyAt < other.ReadyAt ? first : other;
        return string.CompareOrdinal(first.Key, other.Key) < 0 ? first : other;
    }

    private IEnumerable<KeyValuePair<string, PassedLane>> OpenLanes(JobDemand demand, Lanes lanes)
        => demand.HoldPermits is { } permits ? _passed.Where(lane => lanes.RoomOf(lane.Key, permits) > 0) : _passed;

    /// <summary>Moves the cursor of a lane, or forgets the lane if all its jobs were read.</summary>
    private void Advance(QueueScan scan, QueuePosition? last)
    {
        // An earlier job of the lane was passed during a slow read.
        var lane = _passed[scan.Lane!];
        if (lane.After != scan.After) return;

        if (last is { } position) (lane.After, lane.Oldest) = (position, position.ReadyAt);
        else _passed.Remove(scan.Lane!);
    }

    /// <summary>Finds the jobs that no silo has told of, because it has crashed first, or they have come from another database.</summary>
    private bool RestartIfDue()
    {
        var pause = TimeSpan.FromTicks(Math.Clamp(_readTime.Ticks * RestartPause, period.Ticks / 2, RestartPeriodMax.Ticks));
        if (time.GetElapsedTime(_restartedAt) < pause) return false;

        (_restartedAt, _readTime, _position) = (time.GetTimestamp(), TimeSpan.Zero, null);
        foreach (var lane in _passed.Values) lane.After = null;
        return true;
    }

    private bool ApplyGoingBack()
    {
        if (_goBackTo is not { } place) return false;
        _goBackTo = null;

        // The columns have microseconds.
        var before = new QueuePosition(place.AddTicks(-TimeSpan.TicksPerMicrosecond), "");
        foreach (var lane in _passed.Values) lane.After = Earlier(lane.After, before);

        var earlier = Earlier(_position, before);
        var hasMoved = earlier != _position;
        _position = earlier;
        return hasMoved;
    }

    private sealed class PassedLane
    {
        /// <summary>Where its next read begins; null for the front.</summary>
        internal QueuePosition? After { get; set; }

        /// <summary>About the time of its next job. It stays when reads begin again, or the same lanes would always come first.</summary>
        internal DateTimeOffset Oldest { get; set; }
    }
}
