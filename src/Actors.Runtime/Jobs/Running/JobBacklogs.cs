using System.Threading.Channels;
using Actors.Records;

namespace Actors.Jobs;

/// <summary>
/// What this silo knows about the queue of each class, and has yet to tell it. It only saves time: a poll finds every job. Use it only on
/// the <see cref="JobLoop"/>, except for <see cref="Signal"/>.
/// </summary>
internal sealed class JobBacklogs(JobClasses classes, JobLoop loop, TimeProvider time)
{
    /// <summary>A job that is due sooner is pulled on time, instead of by the next poll.</summary>
    private static readonly TimeSpan AlarmMax = TimeSpan.FromSeconds(5);

    /// <summary>Jobs that are due within this time share an alarm.</summary>
    private static readonly TimeSpan AlarmStep = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<JobClass, ClassBacklog> _backlogs = classes.All.ToDictionary(job => job, job => new ClassBacklog(job));
    private readonly HashSet<(JobClass Job, long Step)> _alarms = [];
    private readonly Channel<bool> _changes = Channel.CreateBounded<bool>(1);

    internal IEnumerable<ClassBacklog> All => _backlogs.Values;

    internal ClassBacklog Of(JobClass job) => _backlogs[job];

    /// <summary>Returns when a pull may be worthwhile, because of something that has happened since the last return.</summary>
    internal ValueTask<bool> WaitForChangeAsync(CancellationToken stopping) => _changes.Reader.ReadAsync(stopping);

    internal void Signal() => _changes.Writer.TryWrite(true);

    /// <summary>Notes that a slot is free.</summary>
    internal void NoteRoom()
    {
        foreach (var backlog in _backlogs.Values)
        {
            if (backlog.MayHaveJobs) Signal();
        }
    }

    /// <summary>Notes where this silo has left a job.</summary>
    internal void Note(JobClass job, string id, JobState state, Moment now)
    {
        var backlog = _backlogs[job];
        if (state is { Hold: { } hold, Claim: null }) backlog.AtLocks.Add(new TakenJob(id, hold.Lock));
        if (!state.IsQueued) return;

        // Every pull reads the lane of the holders, so the scan need not go back for them.
        if (state.Hold is null) backlog.GoBackTo(state.PlaceAt);
        var wait = state.PlaceAt - now.Utc;
        if (wait <= TimeSpan.Zero) NoteReady(job);
        else if (wait < AlarmMax) SetAlarm(job, state.PlaceAt, wait);
    }

    /// <summary>Notes that a class has a job that may run.</summary>
    internal void NoteReady(JobClass job)
    {
        var backlog = _backlogs[job];
        backlog.HasNews = true;
        backlog.IsBehind = true;
        Signal();
    }

    private void SetAlarm(JobClass job, DateTimeOffset at, TimeSpan wait)
    {
        var alarm = (job, at.UtcTicks / AlarmStep.Ticks);
        if (_alarms.Add(alarm)) _ = loop.Start(RingAsync);

        async Task RingAsync()
        {
            await Task.Delay(wait + AlarmStep, time);
            _alarms.Remove(alarm);
            NoteReady(job);
        }
    }
}

/// <summary>What a silo knows about the queue of one class.</summary>
internal sealed class ClassBacklog(JobClass job)
{
    internal JobClass Job => job;

    /// <summary>Whether jobs wait that may run, so that a new one must not skip the queue.</summary>
    internal bool IsBehind { get; set; }

    /// <summary>Whether a job may have become ready since the last pull began.</summary>
    internal bool HasNews { get; set; }

    internal bool MayHaveJobs => IsBehind || HasNews;

    /// <inheritdoc cref="JobDemand.QueuedSince"/>
    internal DateTimeOffset? QueuedSince { get; set; }

    /// <inheritdoc cref="JobDemand.AtLocks"/>
    internal List<TakenJob> AtLocks { get; } = [];

    /// <summary>The time of the oldest job that may run, as far as the queue has said.</summary>
    internal DateTimeOffset? Oldest { get; set; }

    /// <summary>Orders the classes by when they last got a job from the queue.</summary>
    internal long LastTurn { get; set; }

    internal void GoBackTo(DateTimeOffset time)
    {
        if (QueuedSince is null || time < QueuedSince) QueuedSince = time;
    }
}
