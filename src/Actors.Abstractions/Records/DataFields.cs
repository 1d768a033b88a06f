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

        // A property without a field of its own restores one that was written by hand; which one is unknown.
        var restoresOthers = restored.Except(fields.Select(NameOf), StringComparer.OrdinalIgnoreCase).Any();
        return
            from field in fields
            where !restored.Contains(NameOf(field)) && !IsIgnored(field) && !(restoresOthers && !field.IsPublic && !IsAutomatic(field))
            select Explain(field);
    }

    /// <summary>Returns one sentence for each property that a collection has besides its items, which JSON does not keep.</summary>
    internal static IEnumerable<string> ExplainLostBesideItems(Type collection)
        => from field in Of(collection)
           where IsAutomatic(field) && !IsIgnored(field) && field.DeclaringType!.Namespace?.StartsWith("System", StringComparison.Ordinal) is not true
           select $"{Name(field)} would be lost, because JSON stores only the items of a collection. "
               + "Put the collection into a member of a record";

    internal static IEnumerable<FieldInfo> Of(Type type)
    {
        for (var part = type; part is not null && part != typeof(object); part = part.BaseType)
        {
            foreach (var field in part.GetFields(Declared)) yield return field;
        }
    }

    private static bool IsRestored(JsonPropertyInfo member) => member.Set is not null || member.AssociatedParameter is not null || member.IsExtensionData;

    // The compiler names the field of the property Total "<Total>k__BackingField".
    private static bool IsAutomatic(FieldInfo field) => field.Name[0] == '<';

    internal static string NameOf(FieldInfo field)
        => IsAutomatic(field) ? field.Name[1..field.Name.IndexOf('>', StringComparison.Ordinal)] : field.Name;

    private static string Name(FieldInfo field) => $"'{NameOf(field)}' of {TypeNames.Of(field.DeclaringType!)}";

    private static PropertyInfo? PropertyOf(FieldInfo field) => IsAutomatic(field) ? field.DeclaringType!.GetProperty(NameOf(field), Declared) : null;

    private static bool IsIgnored(FieldInfo field)
        => field.IsDefined(typeof(JsonIgnoreAttribute)) || PropertyOf(field)?.IsDefined(typeof(JsonIgnoreAttribute)) is true;

    private static string Explain(FieldInfo field)
    {
        if (PropertyOf(field) is not { } property)
        {
            return $"{Name(field)} is a field, and fields are not stored. Use a property with 'init', or put [JsonIgnore] on the field";
        }

        if (property.GetMethod?.IsPublic is not true) return $"{Name(field)} is not public, so its value would be lost. Make it public with 'init', or put [JsonInclude] on it";
        return property.SetMethod is null
            ? $"{Name(field)} cannot be set, so its value would be lost. Give it 'init' or a constructor parameter; if it is computed, write it as '{property.Name} => ...'"
            : $"{Name(field)} has a setter that is not public, so its value would be lost. Give it 'init' or a constructor parameter, or put [JsonInclude] on it";
    }
}
