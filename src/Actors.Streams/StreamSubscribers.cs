using System.Collections.Concurrent;
using Actors.Subscriptions;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.Streams;

namespace Actors.Streams;

/// <summary>Knows which streams have subscribed grains, from the attributes of all grain classes in the cluster.</summary>
internal sealed class StreamSubscribers(
    GrainBindingsResolver bindings,
    SubscriberRegistry registry,
    IEnumerable<IStreamNamespacePredicateProvider> providers,
    IServiceProvider services)
{
    private volatile Known? _known;
    private volatile Absent? _absent;

    /// <exception cref="OutageException">A grain class wants the events of the stream, and no running silo has it.</exception>
    internal async Task RequireAllAsync(StreamId stream, CancellationToken cancellationToken)
    {
        // A silo registers after it has joined, and its classes are absent only after it has left, which changes the version again.
        var (version, grains) = bindings.GetAllBindings();
        if (_absent is not { } absent || absent.Version != version)
        {
            var registered = await registry.ReadAsync(cancellationToken).OrOutageAsync().ConfigureAwait(false);
            _absent = absent = new Absent(version, Array.FindAll(registered, one => !grains.ContainsKey(GrainType.Create(one.GrainType))));
        }

        if (Array.Find(absent.Subscribers, one => SpacesOf(one.Pattern).IsMatch(stream.GetNamespace()!)) is not { } missing) return;

        // The next attempt sees whether a silo has retired the class since.
        _absent = null;
        throw new OutageException(
            $"No running silo has the grain class '{missing.Class}'. Start one, or call RetireStreamSubscriber if the class was removed.");
    }

    /// <summary>Whether there are grains that want the events of a stream.</summary>
    /// <exception cref="ArgumentException">
    /// The stream's key cannot be the key of such a grain, for example because it is no GUID. Orleans would try it forever, and deliver nothing else.
    /// </exception>
    internal bool Exist(StreamId stream)
    {
        var (version, grains) = bindings.GetAllBindings();
        if (_known is not { } known || known.Version != version) _known = known = new Known(version, [.. grains.Values.SelectMany(Subscriptions)], []);
        var found = known.Spaces.GetOrAdd(
            stream.GetNamespace()!, static (space, all) => Array.FindAll(all, one => one.Spaces.IsMatch(space)), known.Subscribers);
        foreach (var subscriber in found) subscriber.Keys.GetGrainKeyId(subscriber.Grain, stream);
        return found.Length > 0;
    }

    private IEnumerable<Subscriber> Subscriptions(GrainBindings grain)
        => from binding in grain.Bindings
           where binding.GetValueOrDefault(WellKnownGrainTypeProperties.BindingTypeKey) == WellKnownGrainTypeProperties.StreamBindingTypeValue
           select new Subscriber(
               grain,
               SpacesOf(binding[WellKnownGrainTypeProperties.StreamBindingPatternKey]),
               KeysOf(binding.GetValueOrDefault(WellKnownGrainTypeProperties.StreamIdMapperKey)));

    private IStreamNamespacePredicate SpacesOf(string pattern)
    {
        foreach (var provider in providers)
        {
            if (provider.TryGetPredicate(pattern, out var predicate)) return predicate;
        }

        throw new InvalidOperationException($"No {nameof(IStreamNamespacePredicateProvider)} knows the pattern '{pattern}' of an implicit stream subscription. Register one.");
    }

    private IStreamIdMapper KeysOf(string? mapper)
        => services.GetRequiredKeyedService<IStreamIdMapper>(string.IsNullOrWhiteSpace(mapper) ? DefaultStreamIdMapper.Name : mapper);

    private sealed record Subscriber(GrainBindings Grain, IStreamNamespacePredicate Spaces, IStreamIdMapper Keys);

    private sealed record Absent(MajorMinorVersion Version, RegisteredSubscriber[] Subscribers);

    private sealed record Known(MajorMinorVersion Version, Subscriber[] Subscribers, ConcurrentDictionary<string, Subscriber[]> Spaces);
}
