using System.Diagnostics.CodeAnalysis;

namespace Actors.Storage;

/// <summary>
/// Follows the end of one database's feed for all readers of this process, while there are any. It reads after a commit of this process
/// that a reader selects, and otherwise once per period.
/// </summary>
internal sealed class FeedTail(IRecordDatabase database, TimeProvider time)
{
    private const int PageSize = 1000;

    private static readonly FeedFilter Everything = new();
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>The shortest time from one read to the next. It grows with the readers that were woken, which then get larger pages.</summary>
    private static readonly TimeSpan SpacingMin = TimeSpan.FromMilliseconds(3);
    private static readonly TimeSpan SpacingPerReader = TimeSpan.FromMicroseconds(100);

    /// <summary>For readers that are behind and found nothing: the events may be held back again for a moment.</summary>
    private static readonly TimeSpan BehindPause = TimeSpan.FromMilliseconds(10);

    /// <summary>Longer than the longest wait of a reader, so that the pause between two waits does not end it.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private volatile RecentEvents? _recent;
    private Task? _starting;
    private TaskCompletionSource _wake = NewSignal();

    /// <summary>Completes at the end of the next read that begins.</summary>
    private TaskCompletionSource _nextRead = NewSignal();

    /// <summary>How long an unfinished commit has held the feed back.</summary>
    internal TimeSpan Held { get; private set; }

    /// <summary>Called when an event shows that the contents of earlier ones are removed, which may be in any database.</summary>
    internal Action? OnPurge { get; init; }

    /// <summary>Null while the tail does not run, because only the tail learns of purges and restores.</summary>
    internal BacklogPages? Backlog
    {
        get
        {
            lock (_gate) return _recent?.Backlog;
        }
    }

    /// <summary>Forgets the events in memory.</summary>
    internal void Forget()
    {
        lock (_gate) _recent?.Clear();
    }

    /// <summary>Returns a page from memory, or null if the reader must ask the database.</summary>
    internal async ValueTask<FeedPage?> TryReadAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
    {
        Task caughtUp;
        lock (_gate)
        {
            // Also for readers that never wait, because there always are events. Those are the ones that need it most.
            if (_recent is null && filter.MayLag) _starting ??= Start();
            if (_recent is not { } recent) return null;
            if (filter.MayLag) Use(recent, filter);
            if (!filter.MayLag || after <= recent.End) return recent.TryRead(after, filter, limit);

            // A reader that asked the database here would stay ahead of the tail, and so would have to ask it each time.
            caughtUp = _nextRead.Task;
            _wake.TrySetResult();
        }

        await caughtUp.WaitAsync(cancellationToken).ConfigureAwait(false);
        lock (_gate) return _recent?.TryRead(after, filter, limit);
    }

    /// <summary>Waits until the filter may have events after the position. Returns false if there were none in time.</summary>
    /// <exception cref="Exception">The feed cannot be read.</exception>
    internal async Task<bool> WaitAsync(FeedPosition after, FeedFilter filter, TimeSpan limit, CancellationToken cancellationToken)
    {
        // Quiet readers time out all the time, and an exception would be most of their cost.
        var news = NewsAfter(after, filter);
        await news.WaitAsync(limit, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (!news.IsCompleted) return false;
        await news.ConfigureAwait(false);
        return true;
    }

    /// <summary>Reads soon if a reader selects an event of these writes. Only a hint: the poll finds every event.</summary>
    internal void OnCommitted(RecordWrite[] writes)
    {
        // Not on this thread, which the next commit needs.
        if (_recent is not null) ThreadPool.UnsafeQueueUserWorkItem(WakeFor, writes, preferLocal: false);
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void WakeFor(RecordWrite[] writes)
    {
        lock (_gate)
        {
            if (!_wake.Task.IsCompleted && _recent?.IsWanted(writes) is true) _wake.SetResult();
        }
    }

    private Task NewsAfter(FeedPosition after, FeedFilter filter)
    {
        lock (_gate)
        {
            // Readers read once more after the start, so that none misses an event from before it.
            if (_recent is not { } recent) return _starting ??= Start();
            var slice = Use(recent, filter);
            if (slice.Last <= after) return slice.News;
            return recent.SourceOf(after, filter) is null ? Task.Delay(BehindPause, time) : Task.CompletedTask;
        }
    }

    private FeedSlice Use(RecentEvents recent, FeedFilter filter)
    {
        if (recent.FindSlice(filter) is not { } slice)
        {
            // Commits since the last read did not know this filter.
            slice = recent.AddSlice(filter);
            _wake.TrySetResult();
        }

        slice.UsedAt = time.GetTimestamp();
        return slice;
    }

    private Task Start()
    {
        // Not on the reader's scheduler, which is that of a grain, and not as a part of its trace.
        var started = NewSignal();
        ThreadPool.UnsafeQueueUserWorkItem(signal => _ = RunAsync(signal), started, preferLocal: false);
        return started.Task;
    }

    [SuppressMessage("Design", "CA1031:Do not catch general exception types", Justification = "The waiting readers get it.")]
    private async Task RunAsync(TaskCompletionSource started)
    {
        StoreInstruments.Opened(this);
        try
        {
            var recent = new RecentEvents(await database.FeedEndAsync(CancellationToken.None).ConfigureAwait(false));
            _recent = recent;
            started.SetResult();
            await FollowAsync(recent).ConfigureAwait(false);
            Stop(failure: null);
        }
        catch (Exception exception)
        {
            Stop(exception);
            if (started.TrySetException(exception)) _ = started.Task.Exception;
        }
    }

    /// <summary>Returns when there are no readers, or the database no longer has the last event.</summary>
    private async Task FollowAsync(RecentEvents recent)
    {
        // The spacing limits the use of processors, so it is real time also where a test has stopped the clock.
        var real = TimeProvider.System;
        var expiredAt = time.GetTimestamp();
        var backoff = PollPeriod;
        while (KeepsReaders(recent, ref expiredAt))
        {
            var began = real.GetTimestamp();
            var (page, wasWoken, readers) = await ReadNextAsync(recent).ConfigureAwait(false);
            if (page.Gone) return;
            if (page.More) continue;

            // An unfinished commit may hold back the events that woke the tail, and nothing reports its end.
            if (page.Held == TimeSpan.Zero) backoff = PollPeriod;
            else if (wasWoken) backoff = SpacingMin;
            else if (backoff < PollPeriod) backoff *= 2;
            var due = backoff < PollPeriod ? _wake.Task.WaitAsync(backoff, real) : _wake.Task.WaitAsync(PollPeriod, time);
            await due.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            var spacing = TimeSpan.FromTicks(Math.Clamp(SpacingPerReader.Ticks * readers, SpacingMin.Ticks, PollPeriod.Ticks));
            var pause = spacing - real.GetElapsedTime(began);
            if (pause > TimeSpan.Zero) await Task.Delay(pause, real).ConfigureAwait(false);
        }
    }

    private async Task<(FeedPage Page, bool WasWoken, int Readers)> ReadNextAsync(RecentEvents recent)
    {
        TaskCompletionSource read;
        bool wasWoken;
        lock (_gate)
        {
            // Before the read, so that a commit during it causes another one.
            (read, wasWoken) = (_nextRead, _wake.Task.IsCompleted);
            (_nextRead, _wake) = (NewSignal(), NewSignal());
        }

        try
        {
            var page = await database.ReadFeedAsync(recent.End, Everything, PageSize, CancellationToken.None).ConfigureAwait(false);
            Held = page.Held;
            int readers;
            lock (_gate) readers = recent.Add([.. page.Events]);
            if (page.Events.Any(added => added.Type is StoreEraser.PurgedType or StoreEraser.CompletedType)) OnPurge?.Invoke();
            return (page, wasWoken, readers);
        }
        finally
        {
            read.SetResult();
        }
    }

    private bool KeepsReaders(RecentEvents recent, ref long expiredAt)
    {
        if (time.GetElapsedTime(expiredAt) < IdleMax) return true;
        lock (_gate)
        {
            recent.Expire(usedBefore: expiredAt);
            expiredAt = time.GetTimestamp();
            return recent.Slices.Any();
        }
    }

    private void Stop(Exception? failure)
    {
        lock (_gate)
        {
            foreach (var slice in _recent?.Slices ?? []) slice.Signal(failure);
            _nextRead.SetResult();
            (_recent, _starting, _nextRead) = (null, null, NewSignal());
            StoreInstruments.Closed(this);
        }
    }
}
