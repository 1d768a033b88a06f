using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>The results that the lambdas of a saga class can read, in the order of their steps, with their types where known.</summary>
internal sealed class ResultTypes
{
    private readonly OrderedDictionary<string, ResultSource> _sources = new(StringComparer.Ordinal);

    internal IReadOnlyDictionary<string, ResultSource> Sources => _sources;

    /// <summary>A sentence that lists the names.</summary>
    internal string Allowed => $"Use one of: {string.Join(", ", _sources.Keys)}.";

    /// <summary>Adds a result, unless an earlier step gives one of that name.</summary>
    internal void Add(string name, ResultSource source) => _sources.TryAdd(name, source);

    /// <summary>Sets a type that the definition does not declare. Only before the silo starts.</summary>
    internal void Infer(string name, Type type) => _sources[name] = _sources[name] with { Type = type, IsInferred = true };

    /// <summary>Notes that a lambda reads a result. Only before the silo starts.</summary>
    internal void NoteRead(string name) => _sources[name] = _sources[name] with { IsRead = true };

    internal ResultSource? Find(string name) => _sources.GetValueOrDefault(name);

    internal static string ExplainMismatch(string name, Type written, Type read)
        => $"The result of '{name}' has the type {TypeNames.Of(written)}, but is read as {TypeNames.Of(read)}.";

    /// <summary>Whether the JSON of one type can never be read as the other, such as a number as a text.</summary>
    internal static bool Conflict(Type written, Type read)
    {
        // A list can have its own type as its element.
        for (var depth = 0; depth < ActorsJson.DepthMax && written != read; depth++)
        {
            var (one, other) = (KindOf(written), KindOf(read));
            if (one is null || other is null) return false;
            if (one != other) return true;
            if (one != JsonValueKind.Array) return false;
            (written, read) = (InfoOf(written).ElementType!, InfoOf(read).ElementType!);
        }

        return false;
    }

    /// <summary>Null if a converter or an upgrade decides.</summary>
    private static JsonValueKind? KindOf(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (type.IsEnum || type.IsAssignableTo(typeof(IUpgradable))) return null;
        return Type.GetTypeCode(type) switch
        {
            TypeCode.Boolean => JsonValueKind.True,
            TypeCode.String => JsonValueKind.String,
            >= TypeCode.SByte and <= TypeCode.Decimal => JsonValueKind.Number,
            _ => InfoOf(type).Kind switch
            {
                JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary => JsonValueKind.Object,
                JsonTypeInfoKind.Enumerable => JsonValueKind.Array,
                _ => null,
            },
        };
    }

    private static JsonTypeInfo InfoOf(Type type) => ActorsJson.Stored.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
}

/// <summary>Where a result comes from.</summary>
/// <param name="Step">The index of the first step that gives it.</param>
/// <param name="Type">Its type, for a loop that of one item's result; null if it is unknown.</param>
/// <param name="IsLoop">Whether it is an array with a result for each item.</param>
internal sealed record ResultSource(int Step, Type? Type, bool IsLoop = false)
{
    /// <summary>Whether the start has found a lambda that reads it. It does not find every one.</summary>
    internal bool IsRead { get; init; }

    /// <summary>Whether the type is that of a command's reply, which the definition does not declare.</summary>
    internal bool IsInferred { get; init; }

    /// <summary>The type that a lambda gets. The loop's own undo gets the result of its item.</summary>
    internal Type? TypeFor(bool isOwnUndo) => IsLoop && !isOwnUndo ? Type?.MakeArrayType() : Type;
}

/// <summary>The lambdas of a step, which the builders may have wrapped.</summary>
/// <param name="Do">Those that make its list, its condition or its command.</param>
/// <param name="Undo">Those that make its undo.</param>
/// <param name="Command">The one that makes its command to an entity, or null.</param>
internal sealed record StepCode(IReadOnlyList<Delegate> Do, IReadOnlyList<Delegate> Undo, Delegate? Command);
