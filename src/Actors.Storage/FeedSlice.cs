namespace Actors.Storage;

/// <summary>All events of one filter from a position to the end of the tail, in the order of the feed. Not thread-safe.</summary>
internal sealed class FeedSlice(FeedPosition start)
{
    private TaskCompletionSource? _news;

    /// <summary>No event after this position is missing.</summary>
    internal FeedPosition Start { get; private set; } = start;

    internal List<StoredEvent> Events { get; } = [];

    /// <summary>The filter has no event after this position.</summary>
    internal FeedPosition Last => Events is [.., var last] ? last.Position : Start;

    /// <summary>When a reader last used it, as a timestamp.</summary>
    internal long UsedAt { get; set; }

    /// <summary>Completes at the next <see cref="Signal"/>.</summary>
    internal Task News => (_news ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Wakes the waiting readers. Returns whether there may have been any.</summary>
    internal bool Signal(Exception? failure = null)
    {
        if (_news is not { } news) return false;
        _news = null;
        if (failure is null) news.SetResult();
        else news.SetException(failure);

        // The exception counts as observed, also if nobody waits any more.
        _ = news.Task.Exception;
        return true;
    }

    /// <summary>Returns the number of events at or before a position.</summary>
    internal int CountThrough(FeedPosition position)
    {
        var (low, high) = (0, Events.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (Events[middle].Position <= position) low = middle + 1;
            else high = middle;
        }

        return low;
    }

    internal void DropThrough(FeedPosition position)
    {
        var count = CountThrough(position);
        if (count == 0) return;
        Start = Events[count - 1].Position;
        Events.RemoveRange(0, count);
    }
}
