using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Actors.Records;

namespace Actors.Streams;

/// <summary>A field or property that holds data of an event.</summary>
/// <param name="Place">Its name for messages. Null in a type of the framework, whose fields mean nothing to users.</param>
/// <param name="Type">Its declared type.</param>
/// <param name="Read">Returns its value in an object.</param>
internal sealed record EventMember(string? Place, Type Type, Func<object, object?> Read);

/// <summary>Finds the members whose values a grain must get.</summary>
internal static class EventMembers
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
    private static readonly ConcurrentDictionary<Type, EventMember[]> OfObjects = [];
    private static readonly ConcurrentDictionary<Type, EventMember[]> OfCollections = [];

    internal static EventMember[] Of(Type type) => OfObjects.GetOrAdd(type, Find);

    /// <summary>The members that a user's collection has besides its items.</summary>
    internal static EventMember[] BesideItems(Type collection) => OfCollections.GetOrAdd(collection, FindBesideItems);

    internal static bool IsOfFramework(Type type) => type.Namespace?.Split('.')[0] == "System";

    private static EventMember[] Find(Type type)
    {
        var fields = DataFields.Of(type).Where(HoldsData).Select(Describe);
        if (IsOfFramework(type)) return [.. fields];
        return [.. fields, .. type.GetProperties(Instance).Where(HoldsData).Select(Describe)];
    }

    private static EventMember[] FindBesideItems(Type collection)
    {
        // The fields of an iterator are its parameters and its position.
        if (collection.IsDefined(typeof(CompilerGeneratedAttribute))) return [];
        var fields = DataFields.Of(collection).Where(IsOfUser).Where(HoldsData);
        var storesItemsItself = DataFields.Of(collection).All(IsOfUser);
        if (storesItemsItself) fields = fields.Where(IsExposed);
        var properties = collection.GetProperties(Instance).Where(IsOfUser).Where(HoldsData);
        return [.. fields.Select(Describe), .. properties.Select(Describe)];
    }

    private static bool IsOfUser(MemberInfo member) => !IsOfFramework(member.DeclaringType!);

    /// <summary>Tells data from the buffers, positions and counters with which a collection manages its items.</summary>
    private static bool IsExposed(FieldInfo field)
    {
        if (PropertiesOf(field).Any(property => property.Name == "Count")) return false;
        if (field.IsPublic || field.IsDefined(typeof(IdAttribute))) return true;
        return PropertiesOf(field).Any();
    }

    private static bool HoldsData(FieldInfo field)
    {
        if (IsOfFramework(field.DeclaringType!)) return true;
        if (IsBehavior(field.FieldType)) return false;
        if (IsLeftToUser(field) || field.IsDefined(typeof(NonSerializedAttribute))) return false;
        if (PropertiesOf(field).Any(IsLeftToUser)) return false;
        if (field.IsPublic || field.Name[0] == '<') return true;

        // Where ids say what is sent, a private field without one is a cache, or belongs to a property that is compared itself.
        var hasIds = field.DeclaringType!.IsDefined(typeof(GenerateSerializerAttribute), inherit: false);
        return !hasIds || field.IsDefined(typeof(IdAttribute));
    }

    // A property without a setter or an id is computed, perhaps from the clock. An automatic one is compared by its field.
    private static bool HoldsData(PropertyInfo property)
    {
        if (property.GetMethod is null || property.GetIndexParameters().Length > 0) return false;
        if (IsBehavior(property.PropertyType) || IsLeftToUser(property)) return false;
        if (property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Instance) is not null) return false;
        return property.SetMethod is not null || property.IsDefined(typeof(IdAttribute));
    }

    private static bool IsBehavior(Type type)
        => type.IsAssignableTo(typeof(Delegate)) || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Lazy<>));

    /// <summary>Whether the user has decided what arrives of a member: nothing, or what their converter keeps.</summary>
    private static bool IsLeftToUser(MemberInfo member)
        => member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always }
            || member.IsDefined(typeof(JsonConverterAttribute));

    /// <summary>The property that is named like a field, such as Total for _total.</summary>
    private static IEnumerable<PropertyInfo> PropertiesOf(FieldInfo field)
    {
        var name = DataFields.NameOf(field).TrimStart('_');
        var properties = field.DeclaringType!.GetProperties(Instance);
        return properties.Where(property => name.Equals(property.Name, StringComparison.OrdinalIgnoreCase));
    }

    private static EventMember Describe(PropertyInfo property)
        => new(PlaceOf(property, property.Name), property.PropertyType, property.GetValue);

    private static EventMember Describe(FieldInfo field) => new(PlaceOf(field, DataFields.NameOf(field)), field.FieldType, field.GetValue);

    private static string? PlaceOf(MemberInfo member, string name)
        => IsOfFramework(member.DeclaringType!) ? null : $"'{name}' of {TypeNames.Of(member.DeclaringType!)}";
}
