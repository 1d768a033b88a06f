using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;

namespace Actors.Testing.Contracts;

/// <summary>Describes the types of this build as a contract.</summary>
internal sealed class ContractWriter
{
    private readonly Dictionary<Type, string> _names = [];
    private readonly SortedDictionary<string, TypeContract> _types = new(StringComparer.Ordinal);

    internal static Contract Describe(SortedDictionary<string, Type> roots)
    {
        var writer = new ContractWriter();
        return new Contract(Sorted(roots.Select(root => (root.Key, writer.NameOf(root.Value))))!, writer._types);
    }

    /// <summary>The name of a type that is neither an object, nor a collection, nor an enum.</summary>
    internal static string NameOfValue(JsonShape shape)
    {
        if (shape.Type == typeof(byte[])) return "bytes";
        return shape.Type.Namespace?.Split('.')[0] == "System" ? shape.Name : Contract.Custom;
    }

    internal static bool IsSet(MemberShape member) => JsonShape.IsSetType(member.Type);

    private static SortedDictionary<string, string>? Sorted(IEnumerable<(string Key, string Value)> entries)
    {
        var all = entries.ToDictionary();
        return all.Count == 0 ? null : new SortedDictionary<string, string>(all, StringComparer.Ordinal);
    }

    private static List<string>? Sorted(IEnumerable<string> names)
    {
        var all = names.Distinct().Order(StringComparer.Ordinal).ToList();
        return all.Count == 0 ? null : all;
    }

    private string NameOf(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } value) return $"{NameOf(value)}?";
        if (_names.TryGetValue(type, out var known)) return known;

        var shape = JsonShape.Of(type);
        return shape.Kind switch
        {
            JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary => NameOfCollection(shape),
            JsonTypeInfoKind.None when shape.Values is null => NameOfValue(shape),
            _ => Add(shape),
        };
    }

    private string NameOfCollection(JsonShape shape)
    {
        // A collection can contain itself.
        _names[shape.Type] = Contract.Custom;
        var key = shape.Kind == JsonTypeInfoKind.Dictionary ? NameOf(shape.Key.Type) : "";
        return _names[shape.Type] = $"{NameOf(shape.ItemType)}[{key}]";
    }

    private string Add(JsonShape shape)
    {
        var name = shape.Name;
        for (var number = 2; _names.ContainsValue(name); number++) name = $"{shape.Name}#{number}";
        _names.Add(shape.Type, name);
        _types.Add(name, shape.Values is { } values ? Describe(values) : Describe(shape));
        return name;
    }

    private static TypeContract Describe(EnumShape values)
        => new() { Values = Sorted(values.Names) ?? [], FormerNames = Sorted(values.FormerNames.Select(pair => pair.Former)) };

    private TypeContract Describe(JsonShape shape)
    {
        var members = shape.Members.Where(member => member.IsRead).OrderBy(member => member.Name, StringComparer.Ordinal).ToList();
        return new TypeContract
        {
            Members = Sorted(members.Select(member => (member.Name, member.HasConverter ? Contract.Custom : NameOf(member.Type)))),
            Required = Sorted(members.Where(member => member.IsRequired).Select(member => member.Name)),
            Sets = Sorted(members.Where(IsSet).Select(member => member.Name)),
            Computed = Sorted(shape.Members.Where(member => member.IsWritten && !member.IsRead).Select(member => member.Name)),
            Discriminator = shape.Discriminator,
            Derived = Sorted(shape.Derived.Select(derived => (derived.Name, NameOf(derived.Shape.Type)))),
            FormerNames = Sorted(members.SelectMany(member => member.FormerNames)),
            Removed = Sorted(shape.Removed),
            Upgrades = shape.Upgrade is not null,
        };
    }
}
