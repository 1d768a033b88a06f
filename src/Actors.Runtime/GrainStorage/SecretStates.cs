using System.Collections.Concurrent;
using System.Reflection;
using Actors.Storage;

namespace Actors.GrainStorage;

/// <summary>
/// Marks the states whose type can have a <see cref="SecretAttribute"/>, so that the store encrypts them. A grain's serializer knows
/// nothing of secrets, so the type decides.
/// </summary>
internal static class SecretStates
{
    /// <summary>It is stored. No other state begins with "$", and the store's encrypted texts go on with ":".</summary>
    private const string Prefix = $"{TextCipher.Mark} ";

    private const BindingFlags OwnMembers =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>A generic type can have a member of a larger instance of itself, without end.</summary>
    private const int TypesMax = 10_000;

    private static readonly ConcurrentDictionary<Type, bool> Known = new();

    internal static string Mark(Type state, string text) => Known.GetOrAdd(state, CanHaveSecret) ? Prefix + text : text;

    internal static string Unmark(string text) => text.StartsWith(Prefix, StringComparison.Ordinal) ? text[Prefix.Length..] : text;

    private static bool CanHaveSecret(Type state)
    {
        HashSet<Type> seen = [state];
        var open = new Queue<Type>(seen);
        while (seen.Count < TypesMax && open.TryDequeue(out var type))
        {
            if (DeclaresSecret(type)) return true;
            foreach (var part in PartsOf(type).Where(seen.Add)) open.Enqueue(part);
        }

        return false;
    }

    private static bool DeclaresSecret(Type type) => SelfAndBases(type).Any(declaring =>
        declaring.GetProperties(OwnMembers).Any(property => property.IsDefined(typeof(SecretAttribute)))
        || declaring.GetConstructors(OwnMembers).SelectMany(constructor => constructor.GetParameters())
            .Any(parameter => parameter.IsDefined(typeof(SecretAttribute))));

    private static Type[] PartsOf(Type type)
    {
        if (type.GetElementType() is { } element) return [element];
        if (IsOfPlatform(type)) return type.GenericTypeArguments;

        var fields = SelfAndBases(type).SelectMany(declaring => declaring.GetFields(OwnMembers)).Select(field => field.FieldType);
        var items = type.GetInterfaces().Where(IsOfPlatform).SelectMany(collection => collection.GenericTypeArguments);
        return [.. type.GenericTypeArguments, .. fields, .. items, .. DerivedFrom(type)];
    }

    /// <summary>A state has only a reference to a grain, so the grain's class is no part of it.</summary>
    private static IEnumerable<Type> DerivedFrom(Type type)
    {
        if (type.IsSealed || type.IsAssignableTo(typeof(IAddressable))) return [];
        try
        {
            return type.Assembly.GetTypes().Where(type.IsAssignableFrom);
        }
        catch (ReflectionTypeLoadException partly)
        {
            return partly.Types.OfType<Type>().Where(type.IsAssignableFrom);
        }
    }

    private static IEnumerable<Type> SelfAndBases(Type type)
    {
        for (var current = type; current is not null && !IsOfPlatform(current); current = current.BaseType) yield return current;
    }

    private static bool IsOfPlatform(Type type) => type.Namespace?.Split('.')[0] is "System" or "Microsoft" or "Orleans";
}
