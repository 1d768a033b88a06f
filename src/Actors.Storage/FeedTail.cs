using System.Diagnostics.CodeAnalysis;

namespace Actors.Storage;

/// <summary>
/// Follows the end of one database's feed for all readers of this process. So the database is asked once per period however many readers wait, and not at
/// all while none does. Recent events are kept for readers that are a little behind.
/// </summary>
internal sealed class FeedTail(IRecordDatabase database, TimeProvider time)
{
    private const int PageSize = 1000;
    private const int RecentCharactersMax = 4 * 1024 * 1024;

    /// <summary>How much an event counts besides its data.</summary>
    private const int EventCharacters = 256;

    private static readonly FeedFilter Everything = new();
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>For readers that are behind and found nothing: the events may be held back again for a moment.</summary>
    private static readonly TimeSpan BehindPause = TimeSpan.FromMilliseconds(10);

    /// <summary>Longer than the longest wait of a reader, so that the pause between two waits does not end it.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();

    // In the order of the feed. The list has no gap: the first event is the next one after _start, and the last one is at _end.
    private readonly List<StoredEvent> _recent = [];
    private int _recentCharacters;
    private FeedPosition _start;
    private FeedPosition _end;
    private TaskCompletionSource? _news;
    private long _asked;

    /// <summary>How long an unfinished commit has held the feed back.</summary>
    internal TimeSpan Held { get; private set; }

    /// <summary>Reads a page, from memory if it is recent.</summary>
    internal Task<FeedPage> ReadAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            // A reader that asked the database here would get ahead of the tail, and so would have to ask it each time.
            if (filter.MayLag && _recent.Count > 0 && after == _end) return Task.FromResult(new FeedPage([], after, Gone: false));
            if (FindAfter(after) is { } first)
            {
                var count = Math.Min(limit, _recent.Count - first);
                var page = _recent.GetRange(first, count);

                // The database can be a poll period ahead of the last event in memory.
                var mayHaveMore = first + count < _recent.Count || !filter.MayLag;
                return Task.FromResult(new FeedPage(
                    page.FindAll(item => filter.Matches(item.Key, item.Type)), page[^1].Position, Gone: false, More: mayHaveMore));
            }
        }

        return database.ReadFeedAsync(after, filter, limit, cancellationToken);
    }

    /// <summary>Waits until there may be events after the position that were not there when it was read. Returns false if there were none in time.</summary>
    /// <exception cref="Exception">The feed cannot be read.</exception>
    internal async Task<bool> WaitAsync(FeedPosition after, TimeSpan limit, CancellationToken cancellationToken)
    {
        try
        {
            await NewsAfter(after).WaitAsync(limit, time, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task NewsAfter(FeedPosition after)
    {
        lock (_gate)
        {
            _asked = time.GetTimestamp();
            if (_news is null)
            {
                _news = NewSignal();
                // Not on the reader's scheduler, which is that of a grain, and not as a part of its trace.
                ThreadPool.UnsafeQueueUserWorkItem(static tail => _ = tail.FollowAsync(), this, preferLocal: false);
            }
            else if (after < _end)
            {
                return Task.Delay(BehindPause, time);
            }

            return _news.Task;
        }
    }

    [SuppressMessage("Design", "CA1031:Do not catch general exception types", Justification = "The waiting readers get it.")]
    private async Task FollowAsync()
    {
        StoreInstruments.Opened(this);
        try
        {
            // Readers read once more after this, so that none misses an event from before it.
            Restart(await database.FeedEndAsync(CancellationToken.None).ConfigureAwait(false));
            while (!IsIdle())
            {
                var page = await database.ReadFeedAsync(_end, Everything, PageSize, CancellationToken.None).ConfigureAwait(false);
                if (page.Gone) break;
                Add(page);
                if (!page.More) await Task.Delay(PollPeriod, time).ConfigureAwait(false);
            }

            Stop()?.TrySetResult();
        }
        catch (Exception exception)
        {
            // The exception counts as observed, also if nobody waits at the moment.
            if (Stop() is { } news && news.TrySetException(exception)) _ = news.Task.Exception;
        }
    }

    private void Restart(FeedPosition end)
    {
        lock (_gate)
        {
            _recent.Clear();
            _recentCharacters = 0;
            _start = _end = end;
            Signal();
        }
    }

    private void Add(FeedPage page)
    {
        lock (_gate)
        {
            Held = page.Held;
            if (page.Events.Count == 0) return;
            _recent.AddRange(page.Events);
            _recentCharacters += page.Events.Sum(CharactersOf);
            _end = page.Next;
            var dropped = 0;
            while (_recentCharacters > RecentCharactersMax) _recentCharacters -= CharactersOf(_recent[dropped++]);
            if (dropped > 0) _start = _recent[dropped - 1].Position;
            _recent.RemoveRange(0, dropped);
            Signal();
        }
    }

    private void Signal()
    {
        var news = _news!;
        _news = NewSignal();
        news.TrySetResult();
    }

    private bool IsIdle()
    {
        lock (_gate) return time.GetElapsedTime(_asked) > IdleMax;
    }

    private TaskCompletionSource? Stop()
    {
        lock (_gate)
        {
            var news = _news;
            _news = null;
            StoreInstruments.Closed(this);
            _recent.Clear();
            _recentCharacters = 0;
            return news;
        }
    }

    /// <summary>Returns the index of the next event after a position, or null if it is not in memory.</summary>
    private int? FindAfter(FeedPosition after)
    {
        if (_recent.Count == 0) return null;
        if (after == _start) return 0;
        var (low, high) = (0, _recent.Count - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_recent[middle].Position < after) low = middle + 1;
            else high = middle;
        }

        return _recent[low].Position == after && low + 1 < _recent.Count ? low + 1 : null;
    }

    private static int CharactersOf(StoredEvent item) => item.Data.Length + EventCharacters;
}
