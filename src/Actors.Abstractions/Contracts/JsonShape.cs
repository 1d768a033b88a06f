using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Actors.Records;

namespace Actors.Contracts;

/// <summary>The form that a type has in JSON, with what the type declares about its earlier forms.</summary>
internal sealed class JsonShape
{
    private static readonly ConcurrentDictionary<(Type Type, bool WithFields), JsonShape> Known = new();
    private static readonly JsonSerializerOptions FieldOptions = ActorsJson.WithFields(ActorsJson.Options);
    private static readonly Type[] SetInterfaces = [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IImmutableSet<>)];

    private readonly JsonTypeInfo? _info;
    private readonly bool _withFields;
    private readonly ImmutableArray<string> _fields;
    private readonly Lazy<bool> _hasDeclarations;
    private readonly Lazy<bool> _needsWalk;
    private readonly Lazy<bool> _mayChangeByWriting;
    private readonly Lazy<bool> _hasKeyedCollections;

    private JsonShape(Type type, bool withFields)
    {
        Type = type;
        _withFields = withFields;
        _info = Describe(type, withFields ? FieldOptions : ActorsJson.Options);
        Kind = _info?.Kind ?? JsonTypeInfoKind.None;
        var isObject = Kind == JsonTypeInfoKind.Object;
        Members = isObject ? [.. _info!.Properties.Where(member => !member.IsExtensionData).Select(MemberShape.Of)] : [];
        _fields = [.. Members.Where(member => member.IsRead && member.IsOnlyForSagas).Select(member => member.Name)];
        HiddenFields = isObject ? [.. Records.HiddenFields.Of(_info!)] : [];
        Removed = [.. type.GetCustomAttributes<RemovedMemberAttribute>().SelectMany(removed => SpellingsOf(removed.Name))];
        HasExtensionData = isObject && _info!.Properties.Any(member => member.IsExtensionData);
        Upgrade = isObject && type.IsAssignableTo(typeof(IUpgradable)) ? UpgradeOf(type) : null;
        Values = type.IsEnum ? new EnumShape(type) : null;
        _hasDeclarations = new(() => Reachable().Any(shape => shape.Declares));
        _needsWalk = new(() => Reachable().Any(shape => shape.EscapesSerializer));
        IsSet = Kind == JsonTypeInfoKind.Enumerable && IsSetType(type);
        _mayChangeByWriting = new(() => Reachable().Any(shape => shape.ChangesByWriting));
        _hasKeyedCollections = new(() => Reachable().Any(shape => shape.IsKeyed));
    }

    internal Type Type { get; }

    internal string Name => TypeNames.Of(Type);

    /// <summary>Whether public fields are members of this form.</summary>
    internal bool WithFields => _withFields;

    /// <summary><see cref="JsonTypeInfoKind.None"/> for single values, and for types with a converter, which is trusted.</summary>
    internal JsonTypeInfoKind Kind { get; }

    internal ImmutableArray<MemberShape> Members { get; }

    /// <summary>The private fields that may have data which JSON does not restore.</summary>
    internal ImmutableArray<FieldInfo> HiddenFields { get; }

    /// <summary>The members that are stored, and can get another value by being read. Only a comparison can tell.</summary>
    internal IEnumerable<MemberShape> MaybeUnrestored => Members.Where(member =>
    {
        if (member.IsSetOnlyByConstructor || member.IsPopulated) return true;
        return member.IsComputed && !HiddenFields.IsEmpty;
    });

    /// <summary>The names of the members that were removed.</summary>
    internal ImmutableHashSet<string> Removed { get; }

    /// <summary>Whether the type itself keeps unknown members.</summary>
    internal bool HasExtensionData { get; }

    internal Action<JsonObject>? Upgrade { get; }

    /// <summary>The values of an enum; null for other types.</summary>
    internal EnumShape? Values { get; }

    /// <summary>The items of a list, or the values of a dictionary.</summary>
    internal JsonShape Item => Of(ItemType, _withFields);

    internal Type ItemType => _info!.ElementType!;

    /// <summary>Whether it is a collection that drops repeated items.</summary>
    internal bool IsSet { get; }

    /// <summary>Whether it is a set or a dictionary, and so can have a comparer.</summary>
    internal bool IsKeyed => IsSet || Kind == JsonTypeInfoKind.Dictionary;

    /// <summary>Whether it is a set or a dictionary, or can contain one.</summary>
    internal bool HasKeyedCollections => _hasKeyedCollections.Value;

    /// <summary>The items of a collection, also of nested ones; for other types, this shape.</summary>
    internal JsonShape Innermost
    {
        get
        {
            // A collection can contain itself.
            var inner = this;
            for (var depth = 0; inner.IsCollection && depth < ActorsJson.DepthMax; depth++) inner = inner.Item;
            return inner;
        }
    }

    /// <summary>Whether the type says that members which it lacks may be ignored.</summary>
    internal bool SkipsUnknownMembers => _info?.UnmappedMemberHandling == JsonUnmappedMemberHandling.Skip;

    /// <summary>Whether it restores public fields, which earlier releases did not write.</summary>
    internal bool HasFields => !_fields.IsEmpty;

    /// <summary>Whether it is a value tuple, whose items are named item1, item2 and so on.</summary>
    internal bool IsTuple => Type.IsValueType && Type.IsAssignableTo(typeof(ITuple));

    /// <summary>Whether it is a number that the serializer rounds instead of refusing it.</summary>
    internal bool IsFractional => Type == typeof(double) || Type == typeof(decimal) || Type == typeof(float) || Type == typeof(Half);

    /// <summary>The keys of a dictionary.</summary>
    internal JsonShape Key => Of(_info!.KeyType!, _withFields);

    /// <summary>The member that names the derived type; null if the type is not polymorphic.</summary>
    internal string? Discriminator => _info?.PolymorphismOptions?.TypeDiscriminatorPropertyName;

    /// <summary>The derived types that can be read, with the values of their discriminators.</summary>
    internal IEnumerable<(string Name, JsonShape Shape)> Derived
        => from derived in _info?.PolymorphismOptions?.DerivedTypes ?? []
           where derived.TypeDiscriminator is not null
           select ($"{derived.TypeDiscriminator}", Of(derived.DerivedType, _withFields));

    /// <summary>Whether an object whose discriminator is unknown is read as this type.</summary>
    internal bool IgnoresUnknownTypes => _info?.PolymorphismOptions?.IgnoreUnrecognizedTypeDiscriminators is true;

    /// <summary>Whether the type, or one that it contains, declares anything about earlier forms.</summary>
    internal bool HasDeclarations => _hasDeclarations.Value;

    /// <summary>Whether a text can need changes although the strict serializer reads it.</summary>
    internal bool NeedsWalk => _needsWalk.Value;

    /// <summary>Whether a text that the strict serializer reads can lose something when its value is written again.</summary>
    internal bool MayChangeByWriting => _mayChangeByWriting.Value;

    /// <summary>Whether a value can contain a secret. A converter can hide one.</summary>
    internal bool MayHaveSecrets
        => Reachable().Any(shape => shape.IsOpaque || shape.Members.Any(member => member.IsSecret || member.HasConverter));

    /// <summary>Whether the last text differed from the type. It only saves the next reader an exception.</summary>
    internal bool DifferedLast { get; set; }

    private bool IsCollection => Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary;

    private bool IsOpaque => !Type.IsEnum && HasOwnConverter;

    private bool HasOwnConverter
        => Type.IsDefined(typeof(JsonConverterAttribute), inherit: false) || ConverterRegistry.Loaded.CanConvert(Type);

    private bool Declares
        => Upgrade is not null || !Removed.IsEmpty || Values?.HasFormerNames is true || Members.Any(member => !member.FormerNames.IsEmpty);

    private bool ChangesByWriting => IsKeyed || IsFractional || Members.Any(member => !member.IsRead);

    private bool EscapesSerializer
        => Upgrade is not null
            || HasFields
            || (HasExtensionData && Declares)
            || SkipsUnknownMembers;

    /// <summary>Returns the form of a type. Only the results and signals of sagas have a form with public fields.</summary>
    internal static JsonShape Of(Type type, bool withFields = false) => Known.GetOrAdd(
        (type, withFields),
        static key => Nullable.GetUnderlyingType(key.Type) is { } value ? Of(value, key.WithFields) : new(key.Type, key.WithFields));

    /// <summary>A declared name may be that of C# or that of JSON.</summary>
    internal static IEnumerable<string> SpellingsOf(string? name)
        => string.IsNullOrEmpty(name) ? [""] : new[] { name, JsonNamingPolicy.CamelCase.ConvertName(name) }.Distinct();

    internal static bool IsSetType(Type type)
        => type.GetInterfaces().Append(type).Any(face => face.IsGenericType && SetInterfaces.Contains(face.GetGenericTypeDefinition()));

    /// <summary>The derived type that an object names, or this one.</summary>
    internal JsonShape ShapeOf(JsonObject members)
    {
        var typeName = Discriminator is { } discriminator ? members[discriminator]?.ToString() : null;
        return Derived.FirstOrDefault(derived => derived.Name == typeName).Shape ?? this;
    }

    /// <summary>
    /// Returns the fields that an object has lost: the missing items of a tuple, or all fields of another type if it has none of them.
    /// A writer that ignores fields leaves out all of them. If only some are missing, a later build has added those.
    /// </summary>
    internal List<string> FindMissingFields(JsonObject members)
    {
        var missing = _fields.Where(name => !members.ContainsKey(name)).ToList();
        return IsTuple || missing.Count == _fields.Length ? missing : [];
    }

    /// <summary>Returns the items of a list of this type, or the values of such a dictionary.</summary>
    internal IEnumerable<object?> ItemsOf(object collection)
    {
        if (collection is IDictionary dictionary) return dictionary.Values.Cast<object?>();
        var items = (collection as IEnumerable)?.Cast<object?>() ?? [];
        return Kind == JsonTypeInfoKind.Dictionary ? items.Select(entry => entry!.GetType().GetProperty("Value")!.GetValue(entry)) : items;
    }

    internal MemberShape? Find(string name)
    {
        foreach (var member in Members)
        {
            if (member.Name == name) return member;
        }

        return null;
    }

    private static JsonTypeInfo? Describe(Type type, JsonSerializerOptions options)
    {
        try
        {
            return options.GetTypeInfo(type);
        }
        catch (Exception exception) when (exception is InvalidOperationException or NotSupportedException or ArgumentException)
        {
            // Reading a value of the type reports this.
            return null;
        }
    }

    private static Action<JsonObject> UpgradeOf(Type type) => typeof(JsonShape)
        .GetMethod(nameof(CallUpgrade), BindingFlags.NonPublic | BindingFlags.Static)!
        .MakeGenericMethod(type)
        .CreateDelegate<Action<JsonObject>>();

    private static void CallUpgrade<T>(JsonObject stored)
        where T : IUpgradable
        => T.Upgrade(stored);

    /// <summary>This shape and all that it contains.</summary>
    internal HashSet<JsonShape> Reachable()
    {
        HashSet<JsonShape> found = [this];
        var open = new Stack<JsonShape>(found);
        while (open.TryPop(out var shape))
        {
            foreach (var part in shape.Parts().Where(found.Add)) open.Push(part);
        }

        return found;
    }

    private IEnumerable<JsonShape> Parts() => Kind switch
    {
        JsonTypeInfoKind.Enumerable => [Item],
        JsonTypeInfoKind.Dictionary => [Key, Item],
        _ => Members.Select(member => member.Shape).OfType<JsonShape>().Concat(Derived.Select(derived => derived.Shape)),
    };
}
