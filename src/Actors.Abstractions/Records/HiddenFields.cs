using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Records;

/// <summary>
/// Finds the private fields of a saga's result or signal that JSON may not restore. A type cannot tell whether such a field has data or is
/// only a cache. Contracts/README.md says what follows from that.
/// </summary>
internal static class HiddenFields
{
    /// <summary>Returns the fields that were written by hand, can have data, and belong to no member that JSON restores.</summary>
    internal static IEnumerable<FieldInfo> Of(JsonTypeInfo info)
    {
        var restored = info.Properties
            .Where(member => member.Set is not null || member.AssociatedParameter is not null)
            .Select(member => PlainName(((MemberInfo)member.AttributeProvider!).Name))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return DataFields.Of(info.Type)
            .Where(field => !field.IsPublic && !DataFields.IsAutomatic(field))
            .Where(field => !IsPlumbing(field) && !restored.Contains(PlainName(field.Name)));
    }

    /// <summary>Whether a private field is a lock or an event, or looks like a cache. Such a field is no reason to refuse a type.</summary>
    internal static bool IsProbablyHarmless(FieldInfo field)
    {
        if (field.IsPublic || DataFields.IsAutomatic(field)) return false;
        if (IsPlumbing(field) || IsOfGenericType(field, typeof(Lazy<>))) return true;

        // A cache is null until it is needed.
        var canBeNull = !field.FieldType.IsValueType || IsOfGenericType(field, typeof(Nullable<>));
        return canBeNull && !field.IsInitOnly;
    }

    /// <summary>Whether the user has said that the field needs no restoring.</summary>
    internal static bool IsIgnored(FieldInfo field) => field.IsDefined(typeof(JsonIgnoreAttribute));

    private static bool IsPlumbing(FieldInfo field)
    {
        var type = field.FieldType;
        if (type.IsAssignableTo(typeof(Delegate))) return true;
        return type == typeof(Lock) || type == typeof(SemaphoreSlim) || (type == typeof(object) && field.IsInitOnly);
    }

    private static bool IsOfGenericType(FieldInfo field, Type definition)
        => field.FieldType.IsGenericType && field.FieldType.GetGenericTypeDefinition() == definition;

    /// <summary>Removes the usual marks of a field, as in "_total", "total_" and "m_total".</summary>
    private static string PlainName(string name) => (name.StartsWith("m_", StringComparison.Ordinal) ? name[2..] : name).Trim('_');
}
