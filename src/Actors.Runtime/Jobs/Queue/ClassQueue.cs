using Actors.Storage;

namespace Actors.Jobs;

/// <summary>The queue of one class over all databases, and the jobs of it that silos have taken. It does no I/O.</summary>
/// <param name="name">The name of the jobs.</param>
/// <param name="period">How often every silo asks.</param>
/// <param name="time">The clock of that period.</param>
internal sealed class ClassQueue(string name, TimeSpan period, TimeProvider time)
{
    private readonly Dictionary<int, QueueCursor> _cursors = [];
    private readonly Dictionary<Guid, SiloReport> _reports = [];
    private readonly TimeSpan _silenceMax = (period * 2) + TimeSpan.FromSeconds(1);

    internal string Kind { get; } = JobRules.KindOf(name);

    internal Lanes Lanes { get; } = new();

    /// <summary>The lanes whose jobs wait behind a cursor.</summary>
    internal IEnumerable<string> PassedLanes => _cursors.Values.SelectMany(cursor => cursor.PassedLanes).Distinct();

    internal QueueCursor CursorOf(int database)
    {
        if (!_cursors.TryGetValue(database, out var cursor)) _cursors[database] = cursor = new QueueCursor(Kind, period, time);
        return cursor;
    }

    /// <summary>Replaces the report of a silo. So the next request corrects a lost reply, or informs a new activation.</summary>
    internal void Report(Guid silo, JobDemand demand)
    {
        _reports[silo] = new SiloReport(time.GetTimestamp(), demand.HoldPermits, [.. demand.Taken]);
        if (demand.QueuedSince is { } since) GoBackTo(since);

        foreach (var (other, report) in _reports)
        {
            if (time.GetElapsedTime(report.At) <= _silenceMax) continue;
            _reports.Remove(other);

            // The jobs that a lost silo has not claimed are still in the queue.
            if (report.Taken.Count > 0) GoBackTo(DateTimeOffset.UnixEpoch);
        }

        Lanes.Count(_reports.Values.SelectMany(report => report.Taken), demand.AtLocks);
    }

    /// <summary>Whether all silos that have the class declare these permits. During a deployment they may not.</summary>
    internal bool AreAgreed(int permits) => _reports.Values.All(report => report.HoldPermits == permits);

    /// <summary>Takes the oldest jobs that were read and may run.</summary>
    internal JobOffer Deal(Guid silo, JobDemand demand, IReadOnlyList<int> databases)
    {
        var cursors = databases.Select(CursorOf).ToList();

        // A job that has its lock comes first, because others wait for that lock.
        var found = cursors.SelectMany(cursor => cursor.Found.Select(job => (Cursor: cursor, Job: job)))
            .OrderBy(one => one.Job.Lane != JobState.HoldersLane)
            .ThenBy(one => one.Job.ReadyAt);

        List<TakenJob> dealt = [];
        foreach (var (cursor, job) in found.ToList())
        {
            var lane = demand.HoldPermits is null || job.Lane == JobState.HoldersLane ? null : job.Lane;
            var isFull = lane is not null && Lanes.RoomOf(lane, demand.HoldPermits!.Value) <= 0;
            if (Lanes.IsTaken(job.Key)) cursor.Remove(job);
            else if (isFull) cursor.Pass(job);
            else if (dealt.Count == demand.Wanted) return Offer(hasMore: true, job.ReadyAt);
            else Take(cursor, job, lane);
        }

        return Offer(cursors.Exists(cursor => cursor.MayHaveMore(demand, Lanes)), oldest: null);

        void Take(QueueCursor cursor, QueuedRecord job, string? lane)
        {
            cursor.Remove(job);
            dealt.Add(Lanes.Take(job.Key, lane));
        }

        JobOffer Offer(bool hasMore, DateTimeOffset? oldest)
        {
            _reports[silo].Taken.AddRange(dealt);
            return new JobOffer([.. dealt], hasMore, oldest);
        }
    }

    private void GoBackTo(DateTimeOffset place)
    {
        foreach (var cursor in _cursors.Values) cursor.GoBackTo(place);
    }

    private sealed record SiloReport(long At, int? HoldPermits, List<TakenJob> Taken);
}
