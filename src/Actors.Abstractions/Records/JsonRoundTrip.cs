using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;

namespace Actors.Records;

/// <summary>
/// Finds members of a type that would be lost, or could not be read, after a JSON round trip. It uses the serializer's own metadata,
/// and trusts custom converters.
/// </summary>
internal sealed class JsonRoundTrip
{
    private static readonly ImmutableArray<Type> Stacks = [typeof(Stack<>), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>)];

    // A start asks about each type several times, and most samples cost an exception.
    private static readonly ConditionalWeakTable<JsonSerializerOptions, ConditionalWeakTable<Type, List<string>>> Explained = [];

    private readonly JsonSerializerOptions _options;
    private readonly HashSet<(Type Type, string? Place)> _seen = [];
    private readonly HashSet<Type> _declaring = [];
    private readonly List<string> _faults = [];

    private JsonRoundTrip(JsonSerializerOptions options) => _options = options;

    /// <summary>Whether the options are those of a saga's results and signals.</summary>
    private bool IsForSagas => _options.IncludeFields;

    /// <summary>Returns all problems, in one or two sentences each, without the last full stop.</summary>
    internal static IReadOnlyList<string> Explain(Type type, JsonSerializerOptions options)
        => Explained.GetOrCreateValue(options).GetValue(type, _ => Examine(type, options));

    private static List<string> Examine(Type type, JsonSerializerOptions options)
    {
        var trip = new JsonRoundTrip(options);
        trip.Visit(type, TypeNames.Of(type));
        return trip._faults;
    }

    private void Visit(Type declared, string place)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (ValidateByName(type) is { } fault)
        {
            _faults.Add($"{place} is {fault}");
            return;
        }

        if (Describe(type, place) is not { } info) return;
        foreach (var declaring in new[] { type, info.KeyType }.OfType<Type>().Where(_declaring.Add))
        {
            _faults.AddRange(Declarations.Explain(declaring));
        }

        switch (info.Kind)
        {
            case JsonTypeInfoKind.Object when _seen.Add((type, null)):
                VisitObject(info, place);
                break;
            case JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary when _seen.Add((type, place)):
                _faults.AddRange(DataFields.ExplainLostBesideItems(type));
                Visit(info.ElementType!, place);
                break;
            default:
                break;
        }
    }

    private string? ValidateByName(Type type)
    {
        // A step gets a JsonElement for an object. That has all values, and a cast to another type throws.
        if (!IsForSagas && type == typeof(object)) return "an object, whose type would be lost. Use JsonElement, or a specific type";

        var isTuple = type.IsValueType && type.IsAssignableTo(typeof(ITuple));
        if (!IsForSagas && isTuple) return "a value tuple, whose items would be lost. Use a record";
        if (type.IsAssignableTo(typeof(IAddressable))) return "a reference to a grain, which JSON cannot restore. Store the grain's key";
        return type.IsGenericType && Stacks.Contains(type.GetGenericTypeDefinition())
            ? "a stack, which JSON restores in the opposite order. Use a list"
            : null;
    }

    /// <summary>Returns the serializer's metadata of a type; null, after adding a problem, if it cannot read the type.</summary>
    private JsonTypeInfo? Describe(Type type, string place)
    {
        JsonTypeInfo? info = null;
        try
        {
            info = _options.GetTypeInfo(type);
            if (info.Kind == JsonTypeInfoKind.None && info.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly) return info;
            JsonSerializer.Deserialize(Sample(info.Kind), info);
            return info;
        }
        catch (NotSupportedException exception) when (exception.Source == "System.Text.Json")
        {
            _faults.Add(info is { Kind: JsonTypeInfoKind.Dictionary, KeyType: { } key } && exception.Message.Contains("dictionary key", StringComparison.Ordinal)
                ? $"{place} is a dictionary whose keys are of the type {TypeNames.Of(key)}. Use text, numbers, enums, dates or Guids as keys, or store a list"
                : $"{place} {NotRestored(type)}");
            return null;
        }
        catch (InvalidOperationException exception) when (exception.Source == "System.Text.Json")
        {
            _faults.Add($"{place} is of the type {TypeNames.Of(type)}, which cannot be read from JSON. {exception.Message.Split(" Path:")[0].TrimEnd('.')}");
            return null;
        }
        catch (Exception)
        {
            // The sample does not fit, or the type's own code rejects it. The type itself can be read.
            return _options.GetTypeInfo(type);
        }
    }

    // Enough to find out whether the serializer can create the type. No object is created, because that would run user code.
    private static string Sample(JsonTypeInfoKind kind) => kind switch
    {
        JsonTypeInfoKind.Object => "null",
        JsonTypeInfoKind.Enumerable => "[]",
        JsonTypeInfoKind.Dictionary => """{"0":null}""",
        _ => "0",
    };

    private void VisitObject(JsonTypeInfo info, string place)
    {
        var name = TypeNames.Of(info.Type);
        foreach (var derived in info.PolymorphismOptions?.DerivedTypes ?? []) Visit(derived.DerivedType, TypeNames.Of(derived.DerivedType));
        if (info.Type.IsAbstract)
        {
            if (info.PolymorphismOptions is not null) return;
            var advice = $"Put [JsonDerivedType] on {name} for each of its types";
            _faults.Add(MayBeOfLibrary(info.Type)
                ? $"{place} {NotRestored(info.Type)}. If the type is yours: {advice}"
                : $"{place} is of the abstract type {name}, which cannot be read from JSON. {advice}");
            return;
        }

        var fault = ExplainConstructor(info);
        List<string> lost = fault is null
            ? [.. DataFields.ExplainLost(info)]
            : [$"{place} is of the type {name}, which cannot be created from JSON. {fault}"];
        if (lost.Count > 0 && IsOfLibrary(info, canBeCreated: fault is null))
        {
            _faults.Add($"{place} {NotRestored(info.Type)}");
            return;
        }

        if (lost.Count > 0 && MayBeOfLibrary(info.Type))
        {
            _faults.Add($"{place} {NotRestored(info.Type)}. If the type is yours: {string.Join(". ", lost)}");
            return;
        }

        _faults.AddRange(lost);
        if (fault is not null) return;
        foreach (var member in info.Properties.Where(NeedsVisit))
        {
            Visit(member.PropertyType, $"'{((System.Reflection.MemberInfo)member.AttributeProvider!).Name}' of {name}");
        }
    }

    /// <summary>Whether the serializer restores a member by the rules of its type. Only the converter of a secret does that too.</summary>
    private static bool NeedsVisit(JsonPropertyInfo member)
    {
        if (member.IsExtensionData) return false;
        if (!DataFields.IsRestored(member)) return false;
        return member.CustomConverter is null || SecretJson.IsSecret(member);
    }

    /// <summary>Whether the user probably cannot change the type, so that advice about its members would not help.</summary>
    private bool IsOfLibrary(JsonTypeInfo info, bool canBeCreated)
    {
        if (info.Type.Namespace?.StartsWith("System", StringComparison.Ordinal) is true) return true;
        if (!IsForSagas && !MayBeOfLibrary(info.Type)) return false;
        return canBeCreated && IsOpaque(info);
    }

    /// <summary>An assembly that does not use Actors can be a library's or the user's.</summary>
    private static bool MayBeOfLibrary(Type type) => !ConverterRegistry.UsesActors(type.Assembly);

    /// <summary>Whether a type keeps all its data private, and has no property that JSON sets.</summary>
    private static bool IsOpaque(JsonTypeInfo info)
        => DataFields.HasOnlyPrivateData(info.Type) && !info.Properties.Any(member => member.Set is not null);

    private static string NotRestored(Type type) => $"is of the type {TypeNames.Of(type)}, which JSON cannot restore. "
        + $"Use another type or a [JsonConverter] on the member, or register a converter once with a {nameof(JsonConvertersAttribute)}";

    /// <summary>Returns what to change if the serializer cannot create the type, or null.</summary>
    private static string? ExplainConstructor(JsonTypeInfo info)
    {
        if (info.CreateObject is not null) return null;
        if (info.Type.GetConstructors() is not [var only])
        {
            return info.Properties.Any(member => member.AssociatedParameter is not null)
                ? null
                : "Give it exactly one public constructor, or one without parameters";
        }

        var unbound = only.GetParameters().FirstOrDefault(parameter => !info.Properties.Any(member => member.AssociatedParameter?.Position == parameter.Position));
        return unbound is null ? null : $"No property is named like the constructor's parameter '{unbound.Name}'. Rename the parameter or the property";
    }
}
