using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Actors.Tests.Exceptions;

/// <summary>Creates messages whose members all have a value other than their default, so that a member that is lost shows.</summary>
internal sealed class WireSamples
{
    internal const BindingFlags OwnMembers
        = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private int _count;
    private bool _isInArray;

    internal static object Create(Type message)
        => new WireSamples().CreateValue(message.IsGenericTypeDefinition ? message.MakeGenericType(typeof(string)) : message);

    /// <summary>Returns the members of a message that are sent, as JSON.</summary>
    internal static JsonNode? Show(object? value)
    {
        if (value is null) return null;

        var type = value.GetType();
        if (type.IsEnum) return value.ToString();
        if (IsMessage(type)) return ShowMessage(value);
        if (value is Exception exception) return exception.Message;
        if (value is string || value is not IEnumerable items) return JsonSerializer.SerializeToNode(value);

        // An ImmutableArray that was never set cannot be enumerated.
        if (type.IsValueType && value.Equals(Activator.CreateInstance(type))) return null;
        if (value is not IDictionary entries) return new JsonArray([.. items.Cast<object?>().Select(Show)]);
        return new JsonObject(entries.Keys.Cast<object>().Select(key => KeyValuePair.Create($"{key}", Show(entries[key]))));
    }

    private static JsonObject ShowMessage(object message)
    {
        var shown = new JsonObject();
        foreach (var member in MembersOf(message.GetType()))
        {
            shown[member.Name] = Show(member is PropertyInfo property ? property.GetValue(message) : ((FieldInfo)member).GetValue(message));
        }

        return shown;
    }

    /// <summary>Returns the members that are sent, including those of base types.</summary>
    private static IEnumerable<MemberInfo> MembersOf(Type? type)
    {
        if (type is null) return [];
        var own = type.GetMembers(OwnMembers).Where(member => member.IsDefined(typeof(IdAttribute), inherit: false));
        return MembersOf(type.BaseType).Concat(own);
    }

    private static bool IsMessage(Type type) => type.IsDefined(typeof(GenerateSerializerAttribute), inherit: false);

    private object CreateValue(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var number = ++_count;
        if (type == typeof(string)) return $"text-{number}";
        if (type == typeof(Guid)) return new Guid(number, 0, 0, new byte[8]);
        if (type == typeof(TimeSpan)) return TimeSpan.FromSeconds(number);
        if (type == typeof(DateTimeOffset)) return DateTimeOffset.UnixEpoch.AddDays(number);
        if (type == typeof(Exception)) return new TimeoutException($"text-{number}");
        if (type == typeof(Dictionary<object, object>)) return new Dictionary<object, object> { ["key"] = number };
        if (type.IsEnum) return Enum.GetValues(type).Cast<object>().Last();
        if (type.IsPrimitive) return Convert.ChangeType(number, type, CultureInfo.InvariantCulture);
        return IsMessage(type) ? CreateMessage(type) : CreateCollection(type);
    }

    private object CreateMessage(Type type)
    {
        if (type.IsAbstract) return CreateMessage(type.Assembly.GetTypes().First(message => message.IsSubclassOf(type)));

        var message = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var member in MembersOf(type))
        {
            var value = CreateValue((member as PropertyInfo)?.PropertyType ?? ((FieldInfo)member).FieldType);
            var field = member as FieldInfo ?? member.DeclaringType!.GetField($"<{member.Name}>k__BackingField", OwnMembers);
            if (field is null) ((PropertyInfo)member).SetValue(message, value);
            else field.SetValue(message, value);
        }

        return message;
    }

    // A message can have an array of its own type, so the arrays in an element are empty.
    private Array CreateArray(Type element)
    {
        if (_isInArray) return Array.CreateInstance(element, 0);
        var array = Array.CreateInstance(element, 1);
        _isInArray = true;
        array.SetValue(CreateValue(element), 0);
        _isInArray = false;
        return array;
    }

    private object CreateCollection(Type type)
    {
        if (type.IsArray) return CreateArray(type.GetElementType()!);
        var empty = type.GetField(nameof(ImmutableArray<>.Empty))?.GetValue(null)
            ?? throw new NotSupportedException($"There is no sample of {type}. Add one to {nameof(WireSamples)}.{nameof(CreateValue)}.");
        return type.GetMethod("Add", type.GenericTypeArguments)!.Invoke(empty, [.. type.GenericTypeArguments.Select(CreateValue)])!;
    }
}
