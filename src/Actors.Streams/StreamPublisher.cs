using Actors.Calls;
using Actors.Feed;
using Actors.Subscriptions;

namespace Actors.Streams;

/// <summary>The subscription that delivers the events of a provider.</summary>
internal sealed record StreamSubscription(SubscriberSettings Settings, SubscriberOptions Options, SubscriptionOpener Opener);

/// <summary>Stores what grains publish, or refuses what would not reach the grains of its stream.</summary>
internal sealed class StreamPublisher(
    IEnumerable<StreamSubscription> subscriptions, StreamSubscribers subscribers, StreamCodec codec, GrainCalls calls,
    ActorsClient actors)
{
    private volatile bool _areOpen;

    /// <summary>Publishes events in one commit. Returns when they are durable.</summary>
    internal async Task PublishAsync<T>(StreamId stream, IEnumerable<T> items, Dictionary<string, object>? requestContext)
    {
        var (space, key) = (stream.GetNamespace(), stream.GetKeyAsString());
        var wrong = Names.ValidateType("stream namespace", space) ?? Names.Validate("stream key", key);
        if (wrong is not null) throw new ActorsException(wrong);
        List<EventData> events = [.. items.Select(EventData.Of)];
        if (events.Count == 0) return;
        var context = codec.EncodeContext(requestContext);
        var command = new PublishEvents($"publish/{Guid.NewGuid():N}", [.. events.Select(data => StreamCodec.Encode(data, context))]);

        var kind = EventBatch.StreamPrefix + space;
        if (!command.Events.All(one => IsSelected(kind, key, one.Type)) && subscribers.Exist(stream))
        {
            throw new InvalidOperationException(
                $"Grains are subscribed to '{space}', but the options of AddActorsStreams leave this event out. "
                + $"Add options.On(\"{kind}\"), and check KeyPrefix.");
        }

        if (!_areOpen) await OpenAsync().ConfigureAwait(false);
        var grain = calls.Grain<IStreamGrain>(kind, key);
        await calls.InvokeAsync(attempt => grain.PublishAsync(command, attempt), repeatable: true, CancellationToken.None).ConfigureAwait(false);
    }

    private bool IsSelected(string kind, string key, string type)
    {
        var sample = new FeedEvent { Kind = kind, Key = key, Type = type, Cursor = "", Id = default, Version = 0, At = default, Data = "" };
        return subscriptions.Any(one => key.StartsWith(one.Options.KeyPrefix, StringComparison.Ordinal) && one.Options.TryFind(sample, out _));
    }

    /// <summary>The subscription exists before the first event is published, so that a crash of this silo cannot lose it.</summary>
    private async Task OpenAsync()
    {
        // The first publisher can have a tenant, but a subscription serves all.
        ActorsContext.Empty.Enter();
        foreach (var (settings, _, opener) in subscriptions)
        {
            if (await actors.Subscriptions.DescribeAsync(settings.Name).ConfigureAwait(false) is not null) continue;
            await opener.OpenAsync(CancellationToken.None).ConfigureAwait(false);
        }

        _areOpen = true;
    }
}
