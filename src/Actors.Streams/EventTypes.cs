using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Serialization;
using Actors.Feed;

namespace Actors.Streams;

/// <summary>Finds the .NET type of an event from its name, for grains that read it as a base type, an interface or an object.</summary>
internal static class EventTypes
{
    private static readonly Type[] Plain = [typeof(string), typeof(int), typeof(long), typeof(double), typeof(decimal), typeof(Guid)];
    private static readonly ConcurrentDictionary<Type, ILookup<string, Type>> Relatives = [];

    /// <summary>Whether readers find this type, and no other, by its name.</summary>
    internal static bool IsFoundByName(Type type) => RelativesOf(typeof(object))[WireNames.Of(type)].SequenceEqual([type]);

    /// <summary>Returns the type as which to read an event for a grain that wants another, or null if the event is not for it.</summary>
    /// <exception cref="InvalidOperationException">The event may be for the grain, but its type is unknown or ambiguous.</exception>
    internal static Type? Resolve(Type wanted, FeedEvent received, string? exactName)
    {
        var exact = exactName is null ? null : Type.GetType(exactName);
        if (exact is not null && AreRelated(wanted, exact)) return exact;
        if (WireNames.Of(wanted) == received.Type) return wanted;
        if (exact is not null) return null;

        var relatives = RelativesOf(wanted);
        Type[] found = [.. relatives[received.Type]];
        if (found is [var only]) return only;
        if (found.Length > 1)
        {
            throw new InvalidOperationException(
                $"The event '{received.Type}' can be a {string.Join<Type>(" or a ", found)}. Rename one, or read it as a FeedEvent.");
        }

        // Events of entities need not have a type. A published one has, and a newer build may have derived it from the wanted one.
        if (!EventBatch.IsPublished(received) || RelativesOf(typeof(object)).Contains(received.Type)) return null;
        var isBase = wanted.IsAbstract || relatives.SelectMany(types => types).Any(type => type.IsSubclassOf(wanted));
        if (!isBase) return null;
        throw new InvalidOperationException($"This silo has no type for the event '{received.Type}'. Deploy it, or read it as a FeedEvent.");
    }

    private static ILookup<string, Type> RelativesOf(Type wanted) => Relatives.GetOrAdd(wanted, FindRelatives);

    private static ILookup<string, Type> FindRelatives(Type wanted)
    {
        var types = AppDomain.CurrentDomain.GetAssemblies()
            .Where(assembly => assembly.IsDefined(typeof(ApplicationPartAttribute)))
            .Union(wanted == typeof(object) ? [] : [wanted.Assembly])
            .SelectMany(LoadableTypes);
        if (wanted == typeof(object)) types = types.Where(type => type.IsDefined(typeof(GenerateSerializerAttribute), inherit: false));
        return types.Union(Plain).Where(type => AreRelated(wanted, type)).ToLookup(WireNames.Of);
    }

    // An event that was published as a base type with a discriminator has the name of that base.
    private static bool AreRelated(Type wanted, Type type)
        => type.IsAssignableTo(wanted)
            || type.GetCustomAttributes<JsonDerivedTypeAttribute>()
                .Any(derived => derived.DerivedType.IsAssignableTo(wanted));

    private static IEnumerable<Type> LoadableTypes(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException exception)
        {
            // A type that cannot be loaded cannot be that of an event.
            return exception.Types.OfType<Type>();
        }
    }
}
