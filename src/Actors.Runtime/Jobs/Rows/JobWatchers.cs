using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>
/// Tells those who wait for a job that its row has changed: at once if this silo has written it, and otherwise after a read of its version.
/// Use it only on the <see cref="JobLoop"/>.
/// </summary>
internal sealed partial class JobWatchers(
    JobLoop loop, StoreRecords store, JobSilos silos, [FromKeyedServices(Clocks.Real)] TimeProvider realTime, ILogger<JobWatchers> logger)
{
    /// <summary>With more watched rows than this, they take turns.</summary>
    private const int ReadsMax = 1_000;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<RecordKey, List<JobWatch>> _watches = [];
    private readonly Queue<RecordKey> _turns = [];
    private Task _polling = Task.CompletedTask;
    private bool _hasStoodBy;

    /// <summary>Watches a row until the result is disposed. Call it before reading the row, so that no change is missed.</summary>
    internal JobWatch Watch(RecordKey key)
    {
        if (!_watches.TryGetValue(key, out var watches)) _watches[key] = watches = [];
        var watch = new JobWatch(this, key);
        watches.Add(watch);

        _hasStoodBy |= store.StandsBy;
        if (_polling.IsCompleted) _polling = loop.Start(PollAsync);
        return watch;
    }

    internal void Forget(JobWatch watch)
    {
        var watches = _watches[watch.Key];
        watches.Remove(watch);
        if (watches.Count == 0) _watches.Remove(watch.Key);
    }

    /// <summary>Passes on a state that this silo has committed.</summary>
    internal void Notify(RecordKey key, JobState? job)
    {
        if (!_watches.TryGetValue(key, out var watches)) return;
        foreach (var watch in watches) watch.Raise(job);
    }

    private async Task PollAsync()
    {
        while (_watches.Count > 0)
        {
            await Task.Delay(Period, realTime);

            // A node that has stood by reads once more, because the other one has written until its end.
            var hasOtherWriters = silos.HasOthers || _hasStoodBy || store.StandsBy;
            _hasStoodBy = store.StandsBy;
            if (hasOtherWriters)
            {
                await Task.WhenAll(TakeTurns().Select(CompareAsync)).WaitAsync(Period, realTime).ConfigureAwait(Waits.Quiet);
            }
        }

        _turns.Clear();
    }

    private List<RecordKey> TakeTurns()
    {
        if (_turns.Count == 0)
        {
            foreach (var key in _watches.Keys) _turns.Enqueue(key);
        }

        List<RecordKey> keys = [];
        while (keys.Count < ReadsMax && _turns.TryDequeue(out var key))
        {
            if (_watches.TryGetValue(key, out var watches) && !watches.Exists(watch => watch.IsCompared)) keys.Add(key);
        }

        return keys;
    }

    private async Task CompareAsync(RecordKey key)
    {
        JobWatch[] watches = [.. _watches[key].Where(watch => watch.RowVersion is not null)];
        foreach (var watch in watches) watch.IsCompared = true;
        try
        {
            var stored = await store.AskAsync(one => one.ReadVersionAsync(key, CancellationToken.None));
            foreach (var watch in watches.Where(watch => watch.RowVersion != stored.Version)) watch.Raise(job: null);
        }
        catch (RecordFaultException fault)
        {
            LogNotRead(fault, key);
        }

        foreach (var watch in watches) watch.IsCompared = false;
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "Could not read whether the job '{Key}' has changed. Retrying.")]
    private partial void LogNotRead(Exception exception, RecordKey key);
}

/// <summary>One wait for the next change of a row.</summary>
internal sealed class JobWatch(JobWatchers watchers, RecordKey key) : IDisposable
{
    private readonly TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal RecordKey Key => key;

    /// <summary>The row's version that the caller has read, or 0 if it is absent. Null before that read.</summary>
    internal long? RowVersion { get; set; }

    /// <summary>Whether a read of the version is under way. A database that hangs must not collect one in each period.</summary>
    internal bool IsCompared { get; set; }

    internal Task Changed => _changed.Task;

    /// <summary>The job as this silo has last committed it during the wait; null if the row must be read.</summary>
    internal JobState? Committed { get; private set; }

    internal void Raise(JobState? job)
    {
        Committed = job;
        _changed.TrySetResult();
    }

    public void Dispose() => watchers.Forget(this);
}
