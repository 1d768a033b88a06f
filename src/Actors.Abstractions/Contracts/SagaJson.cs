using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Records;

namespace Actors.Contracts;

/// <summary>
/// Writes and reads the results and signals of one type. Unlike other stored values, they can have public fields and tuples.
/// README.md says why no step reads a default in place of a value that was lost.
/// </summary>
internal sealed class SagaJson
{
    internal static readonly JsonSerializerOptions StoredWithFields = ActorsJson.WithFields(ActorsJson.Stored);

    private static readonly ConcurrentDictionary<Type, SagaJson> Known = new();
    private static readonly JsonSerializerOptions SentWithFields = ActorsJson.WithFields(ActorsJson.Sent);
    private static readonly StoredJson FieldReader = new(StoredWithFields);

    private readonly Type _type;
    private readonly bool _needsComparison;

    private SagaJson(Type type)
    {
        _type = type;
        var allowsFields = AllowsFields(type);
        var losses = JsonRoundTrip.Explain(type, allowsFields ? StoredWithFields : ActorsJson.Options);
        Loss = losses.Count > 0 ? $"{losses[0]}." : null;

        // A type that its properties restore keeps the options, and so the text, that earlier releases had for it.
        var needsOnlyProperties = Loss is null
            && JsonRoundTrip.Explain(type, ActorsJson.Options).Count == 0
            && !JsonShape.Of(type, withFields: true).Reachable().Any(shape => shape.HasFields);
        UsesFields = allowsFields && !needsOnlyProperties;
        _needsComparison = Shape.Reachable().Any(shape => shape.MaybeUnrestored.Any());
    }

    /// <summary>Whether the type's public fields are written and read.</summary>
    internal bool UsesFields { get; }

    /// <summary>Says which member JSON cannot restore, and what to change; null if it restores all of them.</summary>
    internal string? Loss { get; }

    /// <summary>Names a private field that may have data which JSON does not restore; null if none deserves a warning.</summary>
    internal string? HiddenField => ShapesWithData()
        .SelectMany(shape => shape.HiddenFields)
        .Where(HiddenFields.DeservesWarning)
        .Select(hidden => $"'{hidden.Name}' of {TypeNames.Of(hidden.DeclaringType!)}")
        .FirstOrDefault();

    /// <summary>The options that read a caller's text strictly.</summary>
    internal JsonSerializerOptions Sent => UsesFields ? SentWithFields : ActorsJson.Sent;

    private StoredJson Reader => UsesFields ? FieldReader : StoredJson.Default;

    private JsonShape Shape => JsonShape.Of(_type, UsesFields);

    private JsonSerializerOptions Stored => UsesFields ? StoredWithFields : ActorsJson.Stored;

    internal static SagaJson Of(Type type) => Known.GetOrAdd(type, static type => new SagaJson(type));

    /// <summary>Writes the payload of a signal for its sender, as <see cref="RequestJson.Write"/> writes a command.</summary>
    /// <remarks>If its fields cannot be written, they are left out. A saga that reads the signal then refuses it.</remarks>
    internal static string WriteSignal(object payload)
    {
        ArgumentNullException.ThrowIfNull(payload);
        var text = Of(payload.GetType()).Write(payload, plain: RequestLimit.Tolerant).Text;
        return RequestJson.WithList(RequestLimit.Require(text), payload);
    }

    /// <summary>Writes a value of the type. If its fields cannot be written, it leaves them out, and the value cannot be read.</summary>
    internal WrittenValue Write(object? value) => Write(value, plain: ActorsJson.Options);

    /// <summary>Reads a stored result or signal.</summary>
    /// <exception cref="JsonException">JSON cannot restore the type, or the text does not fit it.</exception>
    internal object Read(string json, JsonOrigin origin)
    {
        if (Loss is not null) throw new JsonException($"{Loss} The stored value may lack this data, so make a new member 'required'.");

        var (value, current, _) = Reader.Read(json, _type, origin);
        if (!_needsComparison) return value;

        var restored = JsonSerializer.SerializeToNode(value, _type, Stored);
        var loss = SentValues.ExplainUnrestored(JsonNode.Parse(current), restored, Shape, (part, type) => Respell(part, type, origin));
        if (loss is not null) throw new JsonException(loss);
        return value;
    }

    /// <summary>Returns a caller's text in the form in which it is stored, with marked secrets. It invents no value for a field.</summary>
    /// <exception cref="JsonException">The text does not fit the type.</exception>
    internal string Normalize(string json)
    {
        var value = ActorsJson.Read(json, _type, Sent);
        var stored = Rewrite(json, value, ActorsJson.Options);

        // No step can read a type with a loss, so its values do not matter.
        if (Loss is not null) return stored;
        Reader.RequireExactRequest(json, _type, value);

        // Such a text keeps the caller's own values, which a step must be able to read.
        if (_needsComparison) RequireExact(stored, value);
        return stored;
    }

    /// <inheritdoc cref="StoredJson.RequireExact"/>
    internal void RequireExact(string json, object value) => Reader.RequireExact(json, _type, value);

    /// <summary>Marks the secrets in the result of an operator. The text stays as it is if it has none, or does not fit the type.</summary>
    internal string MarkSecrets(string json)
    {
        try
        {
            var marked = Rewrite(json, SecretJson.Read(json, _type, Stored), ActorsJson.Stored);
            return marked.Contains(SecretJson.Member, StringComparison.Ordinal) ? marked : json;
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException)
        {
            // The step that reads the result reports the mismatch.
            return json;
        }
    }

    /// <summary>Says where a caller's valid text has an object without its fields; null if it has none.</summary>
    internal string? FindMissingFields(string json) => UsesFields ? SentValues.FindMissingFields(Parse(json), Shape, "$") : null;

    private static bool AllowsFields(Type type)
    {
        try
        {
            _ = StoredWithFields.GetTypeInfo(type);
            return true;
        }
        catch (Exception exception) when (exception is InvalidOperationException or NotSupportedException)
        {
            // A field can have the JSON name of its property. The check without fields then says whether anything is lost.
            return false;
        }
    }

    /// <summary>Returns the forms of all parts that are restored, and of those that only a constructor sets.</summary>
    private IEnumerable<JsonShape> ShapesWithData()
    {
        var restored = Shape.Reachable();
        var constructed = restored
            .SelectMany(shape => shape.Members)
            .Where(member => member.IsSetOnlyByConstructor && !member.HasConverter)
            .SelectMany(member => JsonShape.Of(member.Type, UsesFields).Reachable());
        return restored.Concat(constructed);
    }

    private WrittenValue Write(object? value, JsonSerializerOptions plain)
    {
        if (!UsesFields) return new WrittenValue(JsonSerializer.Serialize(value, _type, plain));
        try
        {
            return new WrittenValue(JsonSerializer.Serialize(value, _type, StoredWithFields));
        }
        catch (Exception exception)
        {
            // A field can hold a cycle, a stream or a getter that throws. The step is done, so only a reader of its result may fail.
            return new WrittenValue(JsonSerializer.Serialize(value, _type, plain), exception);
        }
    }

    /// <summary>Writes a value that was read from a caller's text, with all that the caller has sent and without invented fields.</summary>
    private string Rewrite(string json, object? value, JsonSerializerOptions plain)
    {
        var text = JsonSerializer.Serialize(value, _type, UsesFields ? StoredWithFields : plain);
        if (!UsesFields && !_needsComparison) return text;

        var isRestored = Loss is null && !_needsComparison;
        if (isRestored && FindMissingFields(json) is null) return text;

        var written = JsonNode.Parse(text);
        var hasChanged = SentValues.Keep(Parse(json), written, Shape);
        return hasChanged ? written!.ToJsonString(ActorsJson.Stored) : text;
    }

    /// <summary>
    /// Reads a part of a value with all checks, and writes it again. A plain read would lose what the read of the whole has lost, and the
    /// two would look equal.
    /// </summary>
    private JsonNode? Respell(JsonNode part, Type type, JsonOrigin origin)
    {
        try
        {
            return JsonSerializer.SerializeToNode(Of(type).Read(part.ToJsonString(), origin), type, Stored);
        }
        catch (JsonException)
        {
            // The comparison then reports the member that has this part.
            return null;
        }
    }

    private JsonNode? Parse(string json) => JsonNode.Parse(StoredJson.Modernize(json, _type, UsesFields));
}

/// <summary>A result or a signal as JSON.</summary>
/// <param name="Text">The JSON text.</param>
/// <param name="FieldFault">Why the text lacks the value's fields; null if it has them.</param>
internal readonly record struct WrittenValue(string Text, Exception? FieldFault = null);
