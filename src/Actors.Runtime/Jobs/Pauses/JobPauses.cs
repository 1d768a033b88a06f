using System.Collections.Concurrent;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>Knows which classes of jobs are paused. It reads a class's row on demand, and a reading serves for a second.</summary>
internal sealed partial class JobPauses(
    StoreRecords records, StoreListings listings, [FromKeyedServices(Clocks.Real)] TimeProvider realTime, ILogger<JobPauses> logger)
{
    /// <summary>How long one of several databases may take before it counts as down.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, Watch> _classes = [];

    /// <summary>Returns the last reading, however old. It only spares work: <see cref="ReadAsync"/> decides whether a job begins.</summary>
    internal ClassMode Peek(string name) => _classes.TryGetValue(name, out var watch) ? watch.Last : ClassMode.Unknown;

    /// <summary>Answers from a read that began at most <see cref="JobPause.ReadingLifetime"/> before this call. It never throws.</summary>
    internal Task<ClassMode> ReadAsync(string name)
    {
        var watch = _classes.GetOrAdd(name, static (_, time) => new Watch(time), realTime);
        lock (watch.Lock)
        {
            if (watch.IsDown) return RetryInBackground(name, watch);
            if (!Serves(watch.Newest, JobPause.ReadingLifetime / 2)) Begin(name, watch);

            // A busy class never waits, because the next read is under way while the previous one still serves.
            var newest = watch.Newest!;
            var usesPrevious = !newest.Mode.IsCompleted && Serves(watch.Previous, JobPause.ReadingLifetime);
            return usesPrevious ? watch.Previous!.Mode : newest.Mode;
        }
    }

    private bool Serves(Reading? reading, TimeSpan lifetime)
    {
        if (reading is null or { Mode: { IsCompleted: true, Result: ClassMode.Unknown } }) return false;
        return realTime.GetElapsedTime(reading.StartedAt) < lifetime;
    }

    /// <summary>One database that is down must not stop the jobs in the others, so the last reading stays until it answers.</summary>
    private Task<ClassMode> RetryInBackground(string name, Watch watch)
    {
        var newest = watch.Newest!;
        if (newest.Mode.IsCompleted && !Serves(newest, JobPause.ReadingLifetime / 2)) Begin(name, watch);
        return Task.FromResult(watch.Last);
    }

    private void Begin(string name, Watch watch)
    {
        var startedAt = realTime.GetTimestamp();
        watch.Previous = watch.Newest;
        watch.Newest = new Reading(startedAt, Task.Run(() => AskStoreAsync(name, watch, startedAt)));
    }

    private async Task<ClassMode> AskStoreAsync(string name, Watch watch, long startedAt)
    {
        var hasOtherDatabases = false;
        try
        {
            hasOtherDatabases = listings.HasSeveralDatabases;
            var reading = records.ReadAsync(RecordKey.Create(GrainTypes.JobClass, name), CancellationToken.None);
            var row = await reading.WaitAsync(hasOtherDatabases ? Patience : Timeout.InfiniteTimeSpan, realTime).ConfigureAwait(false);
            var mode = row.Record is null ? ClassMode.Running : ClassMode.Paused;
            watch.Note(mode, startedAt);
            return mode;
        }
        catch (Exception exception)
        {
            var mode = hasOtherDatabases ? watch.KeepLast() : ClassMode.Unknown;
            if (!watch.TryWarn()) return mode;

            if (mode == ClassMode.Unknown) LogUnknown(name, exception.Message);
            else LogOutdated(name, exception.Message);
            return mode;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The jobs '{Job}' wait, because the store cannot tell if they are paused: {Fault}")]
    private partial void LogUnknown(string job, string fault);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Could not read whether the jobs '{Job}' are paused. This silo acts on what it has last read. The cause: {Fault}")]
    private partial void LogOutdated(string job, string fault);

    private sealed record Reading(long StartedAt, Task<ClassMode> Mode);

    /// <summary>The reads of one class.</summary>
    private sealed class Watch(TimeProvider time)
    {
        private readonly LogThrottle _warnings = new(time);
        private volatile ClassMode _last;
        private long _lastStartedAt = long.MinValue;

        internal Lock Lock { get; } = new();

        internal Reading? Newest { get; set; }

        internal Reading? Previous { get; set; }

        /// <summary>Whether the row is in one of several databases, which has not answered the last read.</summary>
        internal bool IsDown { get; private set; }

        internal ClassMode Last => _last;

        internal void Note(ClassMode mode, long startedAt)
        {
            lock (Lock)
            {
                IsDown = false;
                if (startedAt < _lastStartedAt) return;
                _last = mode;
                _lastStartedAt = startedAt;
            }
        }

        internal ClassMode KeepLast()
        {
            lock (Lock)
            {
                IsDown = true;
                return _last;
            }
        }

        internal bool TryWarn()
        {
            lock (Lock) return _warnings.TryPass();
        }
    }
}

/// <summary>Whether the jobs of a class may begin.</summary>
internal enum ClassMode
{
    /// <summary>The store has not told, so they may not.</summary>
    Unknown = 0,

    Running,
    Paused,
}
