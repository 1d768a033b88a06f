using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;

namespace Actors.Testing.Contracts;

/// <summary>Describes the types of this build as a contract.</summary>
internal sealed class ContractWriter
{
    private readonly Dictionary<(Type Type, bool WithFields), string> _names = [];
    private readonly SortedDictionary<string, TypeContract> _types = new(StringComparer.Ordinal);

    internal static Contract Describe(SortedDictionary<string, Type> roots)
    {
        var writer = new ContractWriter();
        var stored = roots.Select(root => (root.Key, writer.NameOf(root.Value, ContractRoots.HasFields(root.Key, root.Value))));
        return new Contract(Sorted(stored)!, writer._types);
    }

    /// <summary>The name of a type that is neither an object, nor a collection, nor an enum.</summary>
    internal static string NameOfValue(JsonShape shape)
    {
        if (shape.Type == typeof(byte[])) return "bytes";
        if (shape.Type.Namespace?.Split('.')[0] == "System") return shape.Name;
        return ConverterRegistry.Loaded.CanConvert(shape.Type) ? Contract.Converted(shape.Name) : Contract.Custom;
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

    private string NameOf(Type type, bool withFields)
    {
        if (Nullable.GetUnderlyingType(type) is { } value) return $"{NameOf(value, withFields)}?";
        if (_names.TryGetValue((type, withFields), out var known)) return known;

        var shape = JsonShape.Of(type, withFields);
        return shape.Kind switch
        {
            JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary => NameOfCollection(shape, withFields),
            JsonTypeInfoKind.None when shape.Values is null => NameOfValue(shape),
            _ => Add(shape, withFields),
        };
    }

    private string NameOfCollection(JsonShape shape, bool withFields)
    {
        // A collection can contain itself.
        _names[(shape.Type, withFields)] = Contract.Custom;
        var key = shape.Kind == JsonTypeInfoKind.Dictionary ? NameOf(shape.Key.Type, withFields) : "";
        return _names[(shape.Type, withFields)] = $"{NameOf(shape.ItemType, withFields)}[{key}]";
    }

    private string Add(JsonShape shape, bool withFields)
    {
        var name = shape.Name;
        for (var number = 2; _names.ContainsValue(name); number++) name = $"{shape.Name}#{number}";
        _names.Add((shape.Type, withFields), name);
        _types.Add(name, shape.Values is { } values ? Describe(values) : Describe(shape, withFields));
        return name;
    }

    private static TypeContract Describe(EnumShape values)
        => new() { Values = Sorted(values.Names) ?? [], FormerNames = Sorted(values.FormerNames.Select(pair => pair.Former)) };

    private TypeContract Describe(JsonShape shape, bool withFields)
    {
        var members = shape.Members.Where(member => member.IsRead).OrderBy(member => member.Name, StringComparer.Ordinal).ToList();
        return new TypeContract
        {
            Members = Sorted(members.Select(member => (member.Name, TypeOf(member)))),
            Required = Sorted(members.Where(member => member.IsRequired).Select(member => member.Name)),
            Sets = Sorted(members.Where(IsSet).Select(member => member.Name)),
            Computed = Sorted(shape.Members.Where(member => member.IsWritten && !member.IsRead).Select(member => member.Name)),
            Discriminator = shape.Discriminator,
            Derived = Sorted(shape.Derived.Select(derived => (derived.Name, NameOf(derived.Shape.Type, withFields)))),
            FormerNames = Sorted(members.SelectMany(member => member.FormerNames)),
            Removed = Sorted(shape.Removed),
            Upgrades = shape.Upgrade is not null,
        };

        string TypeOf(MemberShape member) => member.HasConverter ? Contract.Custom : NameOf(member.Type, withFields);
    }
}
