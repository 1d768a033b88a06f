using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Contracts;

/// <summary>
/// Finds the members that a command or an input does not use: those that this build would give the same value if the text lacked them.
/// </summary>
internal sealed class UnusedMembers
{
    private static readonly ConcurrentDictionary<Type, bool> HasOptionalMembers = new();

    /// <summary>Whether each path is unused in all objects that have it.</summary>
    private readonly SortedDictionary<string, bool> _isUnused = new(StringComparer.Ordinal);

    /// <summary>The paths that at least one object does not compute.</summary>
    private readonly HashSet<string> _settable = [];

    /// <summary>Returns their paths, in order. Call it only for an object that was written, and so has no cycle.</summary>
    internal static IReadOnlyList<string> Of(object request)
    {
        var shape = JsonShape.Of(request.GetType());
        if (!MayHaveAny(shape)) return [];

        var search = new UnusedMembers();
        search.Visit(request, shape, path: "");
        return [.. search._isUnused.Where(member => member.Value).Select(member => search.EntryOf(member.Key))];
    }

    private static bool MayHaveAny(JsonShape shape) => HasOptionalMembers.GetOrAdd(
        shape.Type,
        static (_, shape) => shape.Reachable()
            .Where(part => part.Kind == JsonTypeInfoKind.Object)
            .Any(part => InfoOf(part).Properties.Any(member => !member.IsRequired)),
        shape);

    private static JsonTypeInfo InfoOf(JsonShape shape) => ActorsJson.Sent.GetTypeInfo(shape.Type);

    private static bool HasDefault(object owner, JsonPropertyInfo member, object? value, Lazy<object?> withoutSetters)
    {
        if (member.IsRequired) return false;
        if (member.AssociatedParameter is not { IsMemberInitializer: false } parameter) return IsSameIn(withoutSetters.Value);
        if (parameter.DefaultValue is { } constant) return constant.Equals(value);

        // A constructor can replace null, for example with an empty list.
        return value is null || IsSameIn(Construct(owner, omitted: member));

        bool IsSameIn(object? other) => other is not null && AreSame(value, member, other);
    }

    private static bool AreSame(object? value, JsonPropertyInfo member, object other)
    {
        try
        {
            var standard = member.Get!(other);
            if (value is null or string or Enum or int or long or bool) return Equals(value, standard);
            if (value is ICollection items && standard is ICollection others && items.Count != others.Count) return false;

            // Collections have no equality, and that of other types can leave members out.
            var text = Rewriting.TryWrite(value, member.PropertyType, ActorsJson.Stored);
            return text is not null && text == Rewriting.TryWrite(standard, member.PropertyType, ActorsJson.Stored);
        }
        catch (Exception)
        {
            // The type's own code refuses to do without the member, so it is used.
            return false;
        }
    }

    /// <summary>Calls the constructor of an object as the serializer would, and no setter. Returns null if that fails.</summary>
    private static object? Construct(object like, JsonPropertyInfo? omitted)
    {
        var info = InfoOf(JsonShape.Of(like.GetType()));
        try
        {
            if (info.CreateObject is { } create) return create();
            if (info.ConstructorAttributeProvider is not ConstructorInfo constructor) return null;

            var arguments = new object?[constructor.GetParameters().Length];
            foreach (var member in info.Properties)
            {
                if (member.AssociatedParameter is not { IsMemberInitializer: false } parameter) continue;
                arguments[parameter.Position] = member == omitted ? null : member.Get?.Invoke(like);
            }

            return constructor.Invoke(arguments);
        }
        catch (Exception)
        {
            // As above.
            return null;
        }
    }

    private string EntryOf(string path) => _settable.Contains(path) ? path : RequestJson.AsComputed(path);

    private void Visit(object? value, JsonShape? declared, string path)
    {
        if (value is null || declared is null || !MayHaveAny(declared)) return;
        if (declared.Kind == JsonTypeInfoKind.Object)
        {
            VisitObject(value, JsonShape.Of(value.GetType()), path);
            return;
        }

        foreach (var item in declared.ItemsOf(value)) Visit(item, declared.Item, path);
    }

    private void VisitObject(object owner, JsonShape shape, string path)
    {
        var withoutSetters = new Lazy<object?>(() => Construct(owner, omitted: null), LazyThreadSafetyMode.None);
        foreach (var property in InfoOf(shape).Properties)
        {
            if (shape.Find(property.Name) is not { IsNeverWritten: false } member) continue;
            var inner = RequestJson.PathOf(path, member.Name);
            var value = property.Get!(owner);
            if (property.ShouldSerialize?.Invoke(owner, value) is false) continue;

            if (!member.IsComputed) _settable.Add(inner);
            var isUnused = _isUnused.GetValueOrDefault(inner, true);
            _isUnused[inner] = isUnused && (member.IsComputed || HasDefault(owner, property, value, withoutSetters));
            Visit(value, member.Shape, inner);
        }
    }
}
