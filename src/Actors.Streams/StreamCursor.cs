using Orleans.Streams;

namespace Actors.Streams;

/// <summary>
/// The events of one stream for one grain. If the grain has chosen an earlier position, it first gets the events since then from the feed, up to the one
/// that is being delivered.
/// </summary>
/// <param name="queue">The queue.</param>
/// <param name="flow">The stream.</param>
/// <param name="start">The position after which the grain gets events.</param>
internal sealed class StreamCursor(StreamQueue queue, StreamFlow flow, FeedToken start) : IQueueCacheCursor
{
    private readonly Queue<EventBatch> _replayed = new();
    private FeedToken _handled = start;
    private string? _after = start.IsChosen ? start.After : null;
    private EventBatch? _current;
    private bool _isReading;
    private bool _isDisposed;

    /// <summary>The last delivery that the grain has handled.</summary>
    internal Delivery? Handled { get; private set; }

    public IBatchContainer? GetCurrent(out Exception? exception)
    {
        exception = null;
        return _current;
    }

    public bool MoveNext()
    {
        lock (queue.Gate)
        {
            // Orleans only moves on when the grain has handled the current event.
            if (_current is not null && _current == _replayed.FirstOrDefault()) _handled = FeedToken.Handled(_replayed.Dequeue().Event);
            else if (_current is not null && _current == flow.Open?.Batch) Handle(flow.Open);
            _current = flow.Open is { } open && Handled != open ? Next(open) : null;
            return _current is not null;
        }
    }

    public void Refresh(StreamSequenceToken token)
    {
        // MoveNext finds new events by itself.
    }

    public void RecordDeliveryFailure()
    {
        lock (queue.Gate)
        {
            _current = null;
            flow.End(new StreamDeliveryException());
        }
    }

    public void Dispose()
    {
        lock (queue.Gate)
        {
            _isDisposed = true;
            queue.Remove(this, flow);
        }
    }

    private void Handle(Delivery delivery)
    {
        Handled = delivery;
        flow.Settle();
    }

    private EventBatch? Next(Delivery open)
    {
        if (_handled.Covers(open.Event))
        {
            Handle(open);
            return null;
        }

        if (_after is not null)
        {
            if (!_replayed.TryPeek(out var next))
            {
                if (!_isReading) _ = Task.Run(ReadAsync);
                _isReading = true;
                return null;
            }

            if (next.Event.Id != open.Event.Id) return next;
        }

        // From now on, what the subscription delivers is new, or an operator wants the grain to have it again.
        (_handled, _after) = (FeedToken.Next, null);
        _replayed.Clear();
        return open.Batch;
    }

    /// <summary>Reads the next events of the stream. The one that is being delivered is among them, or comes after them.</summary>
    private async Task ReadAsync()
    {
        Exception? failure = null;
        try
        {
            List<EventBatch> found = [];
            while (found.Count == 0 && !_isDisposed)
            {
                var batch = await queue.ReadAsync(flow.Stream, _after!).ConfigureAwait(false);
                foreach (var one in batch.Events.Where(one => EventBatch.StreamOf(one) == flow.Stream))
                {
                    found.Add(await queue.Codec.DecodeAsync(one, CancellationToken.None).ConfigureAwait(false));
                }

                _after = batch.Next;
            }

            lock (queue.Gate) found.ForEach(_replayed.Enqueue);
        }
        catch (Exception exception)
        {
            failure = exception;
        }

        lock (queue.Gate)
        {
            _isReading = false;
            if (_isDisposed) return;
            if (failure is not null) flow.End(failure);
            else queue.Announce(flow.Stream);
        }
    }
}
