using Actors.Calls;
using Actors.Streams;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Streams;

namespace Actors.Tests.Streams;

/// <summary>Publishes to the streams of <see cref="ParityReader"/>.</summary>
internal static class ParityStreams
{
    /// <summary>The key of a new grain that reads its stream as this type.</summary>
    internal static string NewKey<TRead>() => $"{typeof(TRead).Name}.{Guid.NewGuid():N}";

    internal static Task PublishAsync<T>(this ActorsTestHost host, string key, T item, string provider = "actors")
        => host.Services.GetRequiredKeyedService<IStreamProvider>(provider).GetStream<T>("parity", key).OnNextAsync(item);

    /// <summary>Stores an event as the publisher of another build has encoded it.</summary>
    internal static async Task StoreAsync(this ActorsTestHost host, string key, PublishedEvent published)
    {
        // A publisher also waits for the subscription, which begins at the end of the feed.
        foreach (var name in host.Services.GetServices<StreamSubscription>().Select(subscription => subscription.Settings.Name))
        {
            await Eventually.HoldsAsync(async () => await host.Client.Subscriptions.DescribeAsync(name, Cancel) is not null);
        }

        var grain = host.Services.GetRequiredService<GrainCalls>().Grain<IStreamGrain>("stream/parity", key);
        await grain.PublishAsync(new PublishEvents($"publish/{Guid.NewGuid():N}", [published]), TestContext.Current.CancellationToken);
    }

    internal static Task<(object? Item, object? Tenant)> FirstAsync(this ActorsTestHost host, string key)
        => host.Services.GetRequiredService<Inbox>().FirstAsync(key);
}
