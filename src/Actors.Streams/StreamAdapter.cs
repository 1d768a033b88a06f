using Actors.Feed;
using Microsoft.Extensions.Logging;
using Orleans.Streams;

namespace Actors.Streams;

/// <summary>What Orleans asks of a stream provider: the queues of this silo, and how to publish.</summary>
internal sealed class StreamAdapter(
    string name, StreamPublisher publisher, StreamCodec codec, EventFeed feed, TimeProvider time, ILogger<StreamQueue> logger)
    : IQueueAdapterFactory, IQueueAdapter, IQueueAdapterCache
{
    private readonly StreamQueue[] _queues = [.. Enumerable.Range(0, StreamQueues.Count).Select(_ => new StreamQueue(feed, codec, time, logger))];
    private readonly StreamQueues _mapper = new(name);

    public string Name => name;

    public bool IsRewindable => true;

    public StreamProviderDirection Direction => StreamProviderDirection.ReadWrite;

    public Task<IQueueAdapter> CreateAdapter() => Task.FromResult<IQueueAdapter>(this);

    public IQueueAdapterCache GetQueueAdapterCache() => this;

    public IStreamQueueMapper GetStreamQueueMapper() => _mapper;

    // The subscription keeps the events that were not handled.
    public Task<IStreamFailureHandler> GetDeliveryFailureHandler(QueueId queueId) => Task.FromResult<IStreamFailureHandler>(new NoOpStreamDeliveryFailureHandler());

    public IQueueAdapterReceiver CreateReceiver(QueueId queueId) => QueueOf(queueId);

    public IQueueCache CreateQueueCache(QueueId queueId) => QueueOf(queueId);

    /// <summary>Delivers an event to all grains that are subscribed to its stream. Returns when they have handled it, and throws if one did not.</summary>
    internal Task DeliverAsync(FeedEvent received, CancellationToken cancellationToken)
        => QueueOf(_mapper.GetQueueForStream(EventBatch.StreamOf(received))).DeliverAsync(received, cancellationToken);

    /// <summary>Publishes events in one commit. Returns when they are durable.</summary>
    public Task QueueMessageBatchAsync<T>(StreamId streamId, IEnumerable<T> events, StreamSequenceToken? token, Dictionary<string, object>? requestContext)
    {
        if (token is not null) throw new ArgumentException("The store numbers the events. Call OnNextAsync without a token.", nameof(token));
        return publisher.PublishAsync(streamId, events, requestContext);
    }

    private StreamQueue QueueOf(QueueId queueId) => _queues[queueId.GetNumericId()];
}
