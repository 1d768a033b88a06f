using Actors.Feed;
using Actors.Subscriptions;
using Microsoft.Extensions.Logging;
using Orleans.Streams;

namespace Actors.Streams;

/// <summary>
/// Hands events to the agent of Orleans that delivers them to grains, and tells the subscription whether they were handled. Orleans sees
/// it as a queue and its cache. Each stream has one event under way at a time.
/// </summary>
internal sealed partial class StreamQueue(EventFeed feed, StreamCodec codec, TimeProvider time, ILogger logger)
    : IQueueAdapterReceiver, IQueueCache
{
    private const int PageSize = 1000;

    /// <summary>How long the agent waits for events. Then it does its own chores, and asks again.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan HeldPause = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<StreamId, StreamFlow> _flows = [];
    private HashSet<StreamId> _news = [];
    private TaskCompletionSource _hasNews = NewSignal();
    private HashSet<StreamId> _announced = [];
    private bool _isStopped;

    /// <summary>Protects the streams and their cursors.</summary>
    internal Lock Gate { get; } = new();

    internal StreamCodec Codec => codec;

    /// <summary>Delivers an event to all grains that are subscribed to its stream. Returns when they have handled it, and throws if one did not.</summary>
    internal async Task DeliverAsync(FeedEvent received, CancellationToken cancellationToken)
    {
        var stream = EventBatch.StreamOf(received);
        var batch = await Codec.DecodeAsync(received, cancellationToken).ConfigureAwait(false);
        batch.IsSelected = true;
        var delivery = new Delivery(batch);
        while (Begin(stream, delivery) is { } earlier)
        {
            await earlier.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }

        try
        {
            await delivery.Done.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            lock (Gate)
            {
                var flow = FlowOf(stream);
                if (flow.Open == delivery) flow.Open = null;
                Forget(flow);
            }
        }
    }

    /// <summary>Removes a cursor that the agent no longer uses. The caller holds the lock.</summary>
    internal void Remove(StreamCursor cursor, StreamFlow flow)
    {
        flow.Cursors.Remove(cursor);
        flow.Settle();
        Forget(flow);
    }

    /// <summary>Lets the agent look for events of a stream. The caller holds the lock.</summary>
    internal void Announce(StreamId stream)
    {
        _news.Add(stream);
        _hasNews.TrySetResult();
    }

    /// <summary>Reads events for a grain that resumes at an earlier position.</summary>
    internal async Task<FeedBatch> ReadAsync(StreamId stream, string after)
    {
        // The reader of a lane gets the other names of renamed events.
        var request = new ReadFeed { After = after, Prefix = stream.GetKeyAsString(), Limit = PageSize, Lane = new FeedLane(0, Count: 1) };
        var batch = await feed.ReadAsync(request).ConfigureAwait(false);
        if (batch.Refusal is { Code: ActorsErrorCode.CursorExpired })
        {
            LogExpired(stream);
            return batch with { Next = "" };
        }

        if (batch.Refusal is { } refusal) throw new ActorsException(refusal);

        // An unfinished commit can hold events back again for a moment.
        if (batch.Events.IsEmpty && !batch.HasMore) await Task.Delay(HeldPause, time).ConfigureAwait(false);
        return batch;
    }

    public Task Initialize(TimeSpan timeout)
    {
        lock (Gate) _isStopped = false;
        return Task.CompletedTask;
    }

    public Task Shutdown(TimeSpan timeout)
    {
        lock (Gate)
        {
            _isStopped = true;
            foreach (var flow in _flows.Values) flow.End(Stopped());
        }

        return Task.CompletedTask;
    }

    public Task<IList<IBatchContainer>> GetQueueMessagesAsync(int maxCount) => GetQueueMessagesAsync(maxCount, CancellationToken.None);

    public async Task<IList<IBatchContainer>> GetQueueMessagesAsync(int maxCount, CancellationToken cancellationToken)
    {
        GiveUpUntaken();
        await _hasNews.Task.WaitAsync(WaitMax, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (Gate)
        {
            (_announced, _news, _hasNews) = (_news, [], NewSignal());
            return [.. _announced.Select(stream => new News(stream))];
        }
    }

    public Task MessagesDeliveredAsync(IList<IBatchContainer> messages) => Task.CompletedTask;

    public int GetMaxAddCount() => PageSize;

    public void AddToCache(IList<IBatchContainer> messages)
    {
        // The cursors have the events.
    }

    public bool TryPurgeFromCache(out IList<IBatchContainer> purgedItems)
    {
        purgedItems = [];
        return false;
    }

    public bool IsUnderPressure() => false;

    public IQueueCacheCursor GetCacheCursor(StreamId streamId, StreamSequenceToken? token)
    {
        if (token is not (null or FeedToken)) throw new ArgumentException($"The token is a {token.GetType().Name}. Use a {nameof(FeedToken)}.", nameof(token));
        lock (Gate)
        {
            var flow = FlowOf(streamId);
            var cursor = new StreamCursor(this, flow, (FeedToken?)token ?? FeedToken.Next);
            flow.Cursors.Add(cursor);
            return cursor;
        }
    }

    private static OutageException Stopped() => new("The silo is stopping. Another one delivers the event.");

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Begins a delivery, or returns the one that the stream still has.</summary>
    private Task? Begin(StreamId stream, Delivery delivery)
    {
        lock (Gate)
        {
            if (_isStopped) throw Stopped();
            var flow = FlowOf(stream);
            if (flow.Open is { } earlier) return earlier.Done;
            flow.Open = delivery;
            Announce(stream);
            return null;
        }
    }

    private void Forget(StreamFlow flow)
    {
        if (flow.Open is null && flow.Cursors.Count == 0) _flows.Remove(flow.Stream);
    }

    private StreamFlow FlowOf(StreamId stream)
    {
        if (!_flows.TryGetValue(stream, out var flow)) _flows.Add(stream, flow = new StreamFlow(stream));
        return flow;
    }

    /// <summary>When the agent asks again, it has created a cursor for each grain. If there is no cursor, it has failed to find the grains, and will not retry.</summary>
    private void GiveUpUntaken()
    {
        lock (Gate)
        {
            foreach (var stream in _announced)
            {
                if (_flows.TryGetValue(stream, out var flow) && flow.Cursors.Count == 0) flow.End(new StreamDeliveryException());
            }
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "A grain resumed the stream '{Stream}' at a position after which events were deleted. It continues with the oldest one.")]
    private partial void LogExpired(StreamId stream);

    /// <summary>Tells the agent that a stream has events. It then asks the cursors for them.</summary>
    private sealed class News(StreamId stream) : IBatchContainer
    {
        public StreamId StreamId { get; } = stream;

        public StreamSequenceToken SequenceToken => FeedToken.Next;

        public IEnumerable<Tuple<T, StreamSequenceToken>> GetEvents<T>() => [];

        public bool ImportRequestContext() => false;
    }
}
