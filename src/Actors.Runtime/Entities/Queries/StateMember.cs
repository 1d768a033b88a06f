using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Actors.Records;

namespace Actors.Entities.Queries;

/// <summary>A member of a state, or of a record in it, that can be indexed.</summary>
internal sealed class StateMember
{
    private readonly ImmutableArray<JsonPropertyInfo> _path;

    private StateMember(Type state, ImmutableArray<JsonPropertyInfo> path, ValueCodec codec)
    {
        _path = path;
        Codec = codec;
        Name = string.Join('.', path.Select(member => member.Name));
        var inCode = string.Join('.', path.Select(NameInCode));
        Declaration = path.Length == 1 ? $"nameof({TypeNames.Of(state)}.{inCode})" : $"\"{inCode}\"";
    }

    /// <summary>Its path in JSON, such as "address.city".</summary>
    internal string Name { get; }

    /// <summary>Its argument of <see cref="IndexedAttribute"/> in C#.</summary>
    internal string Declaration { get; }

    internal ValueCodec Codec { get; }

    /// <summary>Finds a member by its path in JSON or in C#.</summary>
    /// <param name="state">The type of the state.</param>
    /// <param name="path">Names, separated by '.'.</param>
    /// <param name="found">The member.</param>
    /// <param name="fault">Why it cannot be indexed, and what to do, without a final period.</param>
    internal static bool TryFind(
        Type state, string path, [NotNullWhen(true)] out StateMember? found, [NotNullWhen(false)] out string? fault)
    {
        found = null;
        var members = new List<JsonPropertyInfo>();
        var type = state;
        foreach (var name in path.Split('.'))
        {
            var known = StateJson.Options.GetTypeInfo(type).Properties.Where(member => member.Get is not null).ToList();
            var next = known.Find(member => member.Name == name)
                ?? known.Find(member => NameInCode(member) == name)
                ?? known.Find(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
            if (next is null)
            {
                var advice = known.Count == 0 ? "" : $". Use one of: {string.Join(", ", known.Select(member => member.Name))}";
                fault = $"{TypeNames.Of(type)} has no stored member '{QueryText.Shorten(name)}'{advice}";
                return false;
            }

            if (SecretJson.IsSecret(next))
            {
                fault = $"'{next.Name}' is secret, and an index would store and reveal its value. Use another member";
                return false;
            }

            members.Add(next);
            type = Nullable.GetUnderlyingType(next.PropertyType) ?? next.PropertyType;
        }

        if (ValueCodec.Of(type) is not { } codec)
        {
            fault = $"'{path}' has the type {TypeNames.Of(type)}, which cannot be indexed. Use a member of the type {ValueCodec.Types}";
            return false;
        }

        (found, fault) = (new StateMember(state, [.. members], codec), null);
        return true;
    }

    /// <summary>Returns the encoded value. It is that of null if a record on the way is null.</summary>
    internal string Encode(object state)
    {
        var value = (object?)state;
        foreach (var member in _path) value = value is null ? null : member.Get!(value);
        return Codec.Encode(value);
    }

    private static string NameInCode(JsonPropertyInfo member) => (member.AttributeProvider as MemberInfo)?.Name ?? member.Name;
}
