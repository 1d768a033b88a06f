using System.Collections.Concurrent;
using Actors.Feed;

namespace Actors.Streams;

/// <summary>Finds the types of the events of streams, by their current and former names.</summary>
internal sealed class StreamTypes : IPublishedTypes
{
    private readonly ConcurrentDictionary<string, Type[]> _byName = [];

    public IReadOnlyCollection<Type> Find(string kind, string name)
        => kind.StartsWith(EventBatch.StreamPrefix, StringComparison.Ordinal) ? _byName.GetOrAdd(name, FindNamed) : [];

    private static Type[] FindNamed(string name)
        => [.. EventTypes.FindRelatives(typeof(object), name).Union(EventTypes.FindRenamed(typeof(object), name))];
}
