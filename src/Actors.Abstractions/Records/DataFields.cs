using System.Collections;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Records;

/// <summary>
/// Finds the fields of a type that are not restored when it is read from JSON. Computed properties have no field. Members with
/// [JsonIgnore] are left out on purpose.
/// </summary>
internal static class DataFields
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns one sentence for each member that would be lost.</summary>
    internal static IEnumerable<string> ExplainLost(JsonTypeInfo info)
    {
        var restored = info.Properties.Where(IsRestored).Select(member => ((MemberInfo)member.AttributeProvider!).Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var fields = Of(info.Type).ToList();
        var storesFields = info.Options.IncludeFields;

        // A property without a field of its own restores one that was written by hand; which one is unknown.
        var restoresOthers = restored.Except(fields.Select(NameOf), StringComparer.OrdinalIgnoreCase).Any();
        var lostFields = fields.Where(IsLost).Select(field => Explain(field, storesFields));
        return storesFields ? ExplainHandWrittenSetters(info).Concat(lostFields) : lostFields;

        bool IsLost(FieldInfo field)
        {
            if (restored.Contains(NameOf(field))) return false;

            var isPrivateByHand = !field.IsPublic && !IsAutomatic(field);
            if (restoresOthers && isPrivateByHand) return false;
            if (!storesFields) return !IsIgnored(field);
            if (IsIgnored(field) && !IsOmittedWhenEmpty(field)) return false;
            if (MayBeComputedAgain(field, info)) return false;
            return restored.Count == 0 || !HiddenFields.IsProbablyHarmless(field);
        }
    }

    /// <summary>Returns one sentence for each property that a collection has besides its items, which JSON does not keep.</summary>
    internal static IEnumerable<string> ExplainLostBesideItems(Type collection)
        => from field in Of(collection)
           where IsAutomatic(field) && !IsIgnored(field) && field.DeclaringType!.Namespace?.StartsWith("System", StringComparison.Ordinal) is not true
           select $"{Name(field)} would be lost, because JSON stores only the items of a collection. "
               + "Put the collection into a member of a record";

    /// <summary>Whether it is a field without [JsonInclude], which only the results and signals of sagas store.</summary>
    internal static bool IsOnlyForSagas(FieldInfo field) => !field.IsDefined(typeof(JsonIncludeAttribute));

    /// <summary>Whether the field, or its property, has a [JsonIgnore] that applies only to null or the default value.</summary>
    internal static bool IsOmittedWhenEmpty(FieldInfo field)
    {
        var member = PropertyOf(field) ?? (MemberInfo)field;
        var condition = member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition;
        return condition is JsonIgnoreCondition.WhenWritingNull or JsonIgnoreCondition.WhenWritingDefault;
    }

    /// <summary>Whether a member is an automatic property without a setter.</summary>
    internal static bool IsGetOnly(MemberInfo member)
        => member is PropertyInfo { SetMethod: null } && Of(member.DeclaringType!).Any(field => member.Name == PropertyOf(field)?.Name);

    /// <summary>Whether all data of a type is in private fields, as in the value types of other libraries.</summary>
    internal static bool HasOnlyPrivateData(Type type) => Of(type).All(field => !field.IsPublic && PropertyOf(field) is null);

    internal static IEnumerable<FieldInfo> Of(Type type)
    {
        for (var part = type; part is not null && part != typeof(object); part = part.BaseType)
        {
            foreach (var field in part.GetFields(Declared)) yield return field;
        }
    }

    /// <summary>
    /// Whether the field is that of a public property which only the constructor that JSON calls can set. It usually gets the same value
    /// again, as a length that is computed from two dates does. Only a read can tell, by comparing it with the stored value.
    /// </summary>
    private static bool MayBeComputedAgain(FieldInfo field, JsonTypeInfo info)
    {
        if (PropertyOf(field) is not { SetMethod: null, GetMethod.IsPublic: true } property) return false;
        if (info.Type.IsValueType && info.CreateObject is not null) return false;

        var constructors = info.Type.GetConstructors(Declared).Where(constructor => !IsCopy(constructor)).ToList();
        if (constructors is not [var only]) return false;

        // Without parameters, any other type is a container that is filled later, such as a list.
        return only.GetParameters().Length > 0 || property.PropertyType.IsValueType || property.PropertyType == typeof(string);

        bool IsCopy(ConstructorInfo constructor) => constructor.GetParameters() is [var source] && source.ParameterType == info.Type;
    }

    /// <summary>Returns one sentence for each stored property whose setter is written by hand and is not public.</summary>
    private static IEnumerable<string> ExplainHandWrittenSetters(JsonTypeInfo info) =>
        from member in info.Properties
        where member.Get is not null && !IsRestored(member)
        let property = member.AttributeProvider as PropertyInfo
        where property?.SetMethod is { IsPublic: false } && !Of(info.Type).Any(field => PropertyOf(field)?.Name == property.Name)
        select ExplainSetter($"'{property.Name}' of {TypeNames.Of(property.DeclaringType!)}");

    internal static bool IsRestored(JsonPropertyInfo member)
    {
        if (member.Set is not null || member.AssociatedParameter is not null || member.IsExtensionData) return true;

        // Only a saga compares what it has read with what was stored. A list that the constructor also fills would have its items twice.
        return member.Options.IncludeFields && IsPopulated(member);
    }

    /// <summary>Whether JSON adds to the value that the constructor has given a member, instead of replacing it.</summary>
    internal static bool IsPopulated(JsonPropertyInfo member)
    {
        if (member.ObjectCreationHandling is { } own) return own == JsonObjectCreationHandling.Populate;
        var ofType = member.DeclaringType.GetCustomAttribute<JsonObjectCreationHandlingAttribute>();
        if (ofType?.Handling != JsonObjectCreationHandling.Populate) return false;
        if (member.PropertyType == typeof(string)) return false;
        if (member.PropertyType.IsAssignableTo(typeof(IEnumerable))) return true;

        // A computed property returns a new object each time, so only a property with a field of its own can be filled.
        return !member.PropertyType.IsValueType && IsGetOnly((MemberInfo)member.AttributeProvider!);
    }

    // The compiler names the field of the property Total "<Total>k__BackingField".
    internal static bool IsAutomatic(FieldInfo field) => field.Name[0] == '<';

    internal static string NameOf(FieldInfo field)
        => IsAutomatic(field) ? field.Name[1..field.Name.IndexOf('>', StringComparison.Ordinal)] : field.Name;

    private static string Name(FieldInfo field) => $"'{NameOf(field)}' of {TypeNames.Of(field.DeclaringType!)}";

    private static PropertyInfo? PropertyOf(FieldInfo field) => IsAutomatic(field) ? field.DeclaringType!.GetProperty(NameOf(field), Declared) : null;

    private static bool IsIgnored(FieldInfo field)
        => field.IsDefined(typeof(JsonIgnoreAttribute)) || PropertyOf(field)?.IsDefined(typeof(JsonIgnoreAttribute)) is true;

    private static string Explain(FieldInfo field, bool storesFields)
    {
        if (PropertyOf(field) is not { } property)
        {
            return storesFields
                ? $"{Name(field)} is a field that is read-only or not public. Use a property with 'init'. "
                    + "If the field has no data of its own, put [JsonIgnore] on it"
                : $"{Name(field)} is a field, and fields are not stored. Use a property with 'init', or put [JsonIgnore] on the field";
        }

        if (property.GetMethod?.IsPublic is not true) return $"{Name(field)} is not public, so its value would be lost. Make it public with 'init', or put [JsonInclude] on it";
        return property.SetMethod is null
            ? $"{Name(field)} cannot be set, so its value would be lost. Give it 'init' or a constructor parameter; if it is computed, write it as '{property.Name} => ...'"
            : ExplainSetter(Name(field));
    }

    private static string ExplainSetter(string property) => $"{property} has a setter that is not public, so its value would be lost. "
        + "Give it 'init' or a constructor parameter, or put [JsonInclude] on it";
}
