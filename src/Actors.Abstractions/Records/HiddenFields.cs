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
            .Where(field => !IsEventOrLock(field) && !restored.Contains(PlainName(field.Name)));
    }

    /// <summary>Whether a private field is ignored, is a lock or a callback, or looks like a cache. No type is refused for it.</summary>
    internal static bool IsProbablyHarmless(FieldInfo field)
    {
        if (field.IsPublic || DataFields.IsAutomatic(field)) return false;
        if (!DeservesWarning(field) || IsOfGenericType(field, typeof(Lazy<>))) return true;

        // Such a field is usually a lock, but can be the value of a union.
        if (field.FieldType == typeof(object) && field.IsInitOnly) return true;

        // A cache is null until it is needed.
        return !field.IsInitOnly && new NullabilityInfoContext().Create(field).ReadState != NullabilityState.NotNull;
    }

    /// <summary>Whether a user should look at the field. False if it rarely has data, or if the user has said that it has none.</summary>
    internal static bool DeservesWarning(FieldInfo field)
    {
        if (IsIgnored(field) || IsEventOrLock(field)) return false;

        // Every Protobuf message has this field.
        if (field.Name == "_unknownFields") return false;
        return !field.FieldType.IsAssignableTo(typeof(Delegate));
    }

    /// <summary>Whether the field has [JsonIgnore], or the property that is named like it.</summary>
    private static bool IsIgnored(FieldInfo field)
    {
        var properties = field.DeclaringType!.GetProperties()
            .Where(property => string.Equals(property.Name, PlainName(field.Name), StringComparison.OrdinalIgnoreCase));
        return properties.Append<MemberInfo>(field)
            .Any(member => member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition == JsonIgnoreCondition.Always);
    }

    private static bool IsEventOrLock(FieldInfo field)
    {
        if (field.FieldType == typeof(Lock) || field.FieldType == typeof(SemaphoreSlim)) return true;
        return field.DeclaringType!.GetEvent(field.Name, BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic) is not null;
    }

    private static bool IsOfGenericType(FieldInfo field, Type definition)
        => field.FieldType.IsGenericType && field.FieldType.GetGenericTypeDefinition() == definition;

    /// <summary>Removes the usual marks of a field, as in "_total", "total_" and "m_total".</summary>
    private static string PlainName(string name) => (name.StartsWith("m_", StringComparison.Ordinal) ? name[2..] : name).Trim('_');
}
