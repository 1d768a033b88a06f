using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Microsoft.Extensions.Options;

namespace Actors.Jobs;

/// <summary>The rows of the jobs that this silo uses at the moment. Use it only on the <see cref="JobLoop"/>.</summary>
internal sealed class JobCells(
    StoreRecords store,
    JobClasses classes,
    JobJournal journal,
    JobWatchers watchers,
    ILocalSiloDetails local,
    IOptions<SagaOptions> options,
    TimeProvider time)
{
    /// <summary>For how long a reading of a database's clock serves new rows.</summary>
    private static readonly TimeSpan ClockLifetime = TimeSpan.FromSeconds(1);

    private readonly Dictionary<RecordKey, JobCell> _open = [];
    private readonly Dictionary<string, long> _floors = [];
    private readonly Dictionary<int, (Moment Now, long At)> _clocks = [];

    internal JobPolicy Policy { get; } = new(
        local.SiloAddress.ToParsableString(), options.Value.Lease, options.Value.TakeOversMax, options.Value.WaitPeriod);

    internal JobJournal Journal => journal;

    /// <summary>Returns the cell of a job. It stays in memory until all its users have disposed it.</summary>
    internal JobCell Open(string name, string id)
    {
        var job = classes.Find(name);
        var key = RecordKey.Create(job?.Kind ?? JobRules.KindOf(name), id);
        if (!_open.TryGetValue(key, out var cell)) _open[key] = cell = new JobCell(this, key, name, job);
        cell.Users++;
        return cell;
    }

    internal void Close(JobCell cell)
    {
        if (--cell.Users == 0) _open.Remove(cell.Key);
    }

    internal async Task<RecordCell<JobState>> LoadAsync(RecordKey key, Action<Exception?> onEnded)
    {
        var cell = new RecordCell<JobState>(key, store, JobState.Type, time, onEnded);
        await cell.LoadAsync(CancellationToken.None);

        NoteClock(store.DatabaseOf(key), cell.Now);
        if (cell.Image is { Exists: false, IsTaken: false } absent)
        {
            _floors[key.Kind] = Math.Max(absent.Version, _floors.GetValueOrDefault(key.Kind));
        }

        return cell;
    }

    /// <summary>
    /// Returns a cell that takes its row for absent without a read; null if the database's clock must be read. Its insert conflicts if the
    /// row exists, or the floor is higher than all that this silo has seen.
    /// </summary>
    internal RecordCell<JobState>? AssumeAbsent(RecordKey key, Action<Exception?> onEnded)
    {
        if (!_clocks.TryGetValue(store.DatabaseOf(key), out var clock)) return null;
        var age = time.GetElapsedTime(clock.At);
        if (age > ClockLifetime) return null;

        var cell = new RecordCell<JobState>(key, store, JobState.Type, time, onEnded);
        cell.AssumeAbsent(_floors.GetValueOrDefault(key.Kind), clock.Now.Utc + age, clock.Now.Lag);
        return cell;
    }

    internal void OnWritten(JobCell cell, JobResult result)
    {
        journal.Note(cell, result);
        watchers.Notify(cell.Key, result.Job);
    }

    /// <summary>A slow read is behind, and must not give a new job a place before that of an earlier one.</summary>
    private void NoteClock(int database, Moment read)
    {
        var known = _clocks.TryGetValue(database, out var clock) ? clock.Now.Utc + time.GetElapsedTime(clock.At) : read.Utc;
        var isCloser = known > read.Utc && known <= read.Latest;
        _clocks[database] = (isCloser ? read with { Utc = known, Lag = read.Latest - known } : read, time.GetTimestamp());
    }
}
