using Actors.Calls;
using Actors.Streams;
using Actors.Testing;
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
    internal static Task StoreAsync(this ActorsTestHost host, string key, PublishedEvent published)
    {
        var grain = host.Services.GetRequiredService<GrainCalls>().Grain<IStreamGrain>("stream/parity", key);
        return grain.PublishAsync(new PublishEvents($"publish/{Guid.NewGuid():N}", [published]), TestContext.Current.CancellationToken);
    }

    internal static Task<(object? Item, object? Tenant)> FirstAsync(this ActorsTestHost host, string key)
        => host.Services.GetRequiredService<Inbox>().FirstAsync(key);
}
