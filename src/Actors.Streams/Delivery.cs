using Actors.Feed;

namespace Actors.Streams;

/// <summary>The attempt to deliver one event to all grains that are subscribed to its stream.</summary>
internal sealed class Delivery(EventBatch batch)
{
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal EventBatch Batch { get; } = batch;

    internal FeedEvent Event => Batch.Event;

    internal Task Done => _done.Task;

    internal void End(Exception? failure)
    {
        if (failure is null) _done.TrySetResult();
        else if (_done.TrySetException(failure)) _ = _done.Task.Exception;
    }
}
