using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Actors.Contracts;

/// <summary>
/// Reads values of users' types that this or another build has stored, and refuses those of which something would be lost.
/// </summary>
/// <param name="lenient">Options that accept unknown and missing members.</param>
internal sealed class StoredJson(JsonSerializerOptions lenient)
{
    private static readonly JsonSerializerOptions Written =
        new() { Encoder = ActorsJson.Options.Encoder, MaxDepth = ActorsJson.DepthMax + 16 };

    private readonly JsonSerializerOptions _exact = new(lenient)
    {
        RespectRequiredConstructorParameters = true,
        TypeInfoResolver = ActorsJson.Options.TypeInfoResolver,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    private readonly JsonSerializerOptions _whole = new(lenient) { DefaultIgnoreCondition = JsonIgnoreCondition.Never };

    /// <summary>The reader for everything but the states of entities in a silo.</summary>
    internal static StoredJson Default { get; } = new(ActorsJson.Stored);

    /// <summary>
    /// Returns a caller's text with the declarations of its type applied, and without the unused members that the type lacks. Invalid JSON
    /// stays as it is.
    /// </summary>
    /// <exception cref="JsonException">A member has two names, a discriminator is wrong, or an upgrade has failed.</exception>
    internal static string Modernize(string json, Type type, bool withFields = false)
    {
        var shape = JsonShape.Of(type, withFields);
        var (values, unused) = RequestJson.Split(json);
        var fits = !shape.HasDeclarations && RequestJson.HasAll(shape, unused);
        return fits ? values : WalkRequest(values, shape, unused);
    }

    /// <exception cref="JsonException">An object in a caller's text names none of the derived types that are allowed there.</exception>
    internal static void CheckDerivedTypes(string json, Type type, bool withFields)
        => WalkRequest(json, JsonShape.Of(type, withFields), unused: null);

    private static string WalkRequest(string json, JsonShape shape, string[]? unused)
    {
        if (!TryParse(json, out var tree)) return json;
        var walk = new JsonWalk(JsonOrigin.Request, unused);
        try
        {
            var (value, _) = walk.Run(tree, shape);
            return walk.Differs ? Write(value) : json;
        }
        catch (Exception exception) when (exception is InvalidOperationException or ArgumentException)
        {
            // Half of a surrogate pair. The serializer reports it.
            return json;
        }
    }

    /// <summary>Adds kept members to a text that this build has written. Returns the text, and the members that are still kept.</summary>
    internal static (string Json, KeptMembers? Kept) Merge(string json, KeptMembers kept)
    {
        var tree = JsonNode.Parse(json, documentOptions: new JsonDocumentOptions { MaxDepth = Written.MaxDepth });
        var left = kept.AddTo(tree);
        return (Write(tree), left);
    }

    /// <exception cref="JsonException">The text does not fit. The message says where, and what to declare.</exception>
    internal T Read<T>(string json, JsonOrigin origin = JsonOrigin.Stored) => (T)Read(json, typeof(T), origin).Value;

    /// <inheritdoc cref="Read{T}"/>
    internal StoredValue Read(string json, Type type, JsonOrigin origin = JsonOrigin.Stored)
    {
        var shape = JsonShape.Of(type, lenient.IncludeFields);
        (json, var unused) = origin == JsonOrigin.Work ? RequestJson.Split(json) : (json, null);
        var mayFit = !shape.NeedsWalk && !shape.DifferedLast;
        if (mayFit && ReadExactly(json, type) is { } fitting)
        {
            if (origin == JsonOrigin.Stored) RequireExact(json, type, fitting);
            var mayLose = origin is JsonOrigin.State or JsonOrigin.Work && shape.MayChangeByWriting;
            var isSafe = !mayLose || WritesBack(fitting, type, json);
            if (isSafe) return new StoredValue(fitting, json, Kept: null);
        }

        // Only the serializer can say what is wrong with invalid JSON, and whether it accepts repeated members.
        if (!TryParse(json, out var tree)) return new StoredValue(ReadCurrent(json, type, _exact), json, Kept: null);
        var walk = new JsonWalk(origin, unused);
        var (value, kept) = walk.Run(tree, shape);
        shape.DifferedLast = walk.Differs;
        var current = walk.Differs ? Write(value) : json;
        return new StoredValue(ReadCurrent(current, type, lenient), current, kept);
    }

    /// <summary>Checks that a request which was written from a type has lost nothing by being read as this value.</summary>
    /// <remarks>Other callers do not know the type, and get the nearest number that it holds.</remarks>
    /// <exception cref="InexactRequestException">A number was rounded, or items or a member were dropped.</exception>
    internal void RequireExactRequest(string json, Type type, object value)
    {
        if (!JsonShape.Of(type, lenient.IncludeFields).MayChangeByWriting) return;

        var (values, unused) = RequestJson.Split(json);
        if (unused is null) return;
        try
        {
            RequireExact(values, type, value, unused);
        }
        catch (JsonException loss)
        {
            var message = $"The sender has another form of {JsonShape.Of(type).Name} than this build. {loss.Message}";
            throw new InexactRequestException(message, loss.Path);
        }
    }

    /// <summary>Checks that reading a text as this value has rounded no number, and dropped no item.</summary>
    /// <exception cref="JsonException">It has.</exception>
    internal void RequireExact(string json, Type type, object value, string[]? unused = null)
    {
        var shape = JsonShape.Of(type, lenient.IncludeFields);
        if (!shape.MayChangeByWriting || WritesBack(value, type, json)) return;
        if (TryParse(json, out var tree)) new JsonWalk(JsonOrigin.Accepted, unused).Run(tree, shape);
    }

    private static object ReadCurrent(string json, Type type, JsonSerializerOptions options)
    {
        object? value;
        try
        {
            value = SecretJson.ReadCurrent(json, type, options);
        }
        catch (JsonException exception)
        {
            throw JsonErrors.Misfit(type, exception);
        }
        catch (NotSupportedException exception)
        {
            throw new JsonException($"The stored value cannot be read as {type.Name}: {exception.Message}", exception);
        }

        return value ?? throw new JsonException("The value must not be null.");
    }

    private static bool TryParse(string json, out JsonNode? tree)
    {
        try
        {
            var options = new JsonDocumentOptions { AllowDuplicateProperties = false, MaxDepth = Written.MaxDepth };
            tree = JsonNode.Parse(json, documentOptions: options);
            return true;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or ArgumentException)
        {
            tree = null;
            return false;
        }
    }

    private static string Write(JsonNode? value) => value?.ToJsonString(Written) ?? "null";

    private bool WritesBack(object value, Type type, string json)
    {
        if (Rewriting.TryWrite(value, type, _whole) is not { } written) return false;
        if (written == json) return true;

        // A hashed dictionary has another order of keys in each process.
        return TryParse(json, out var before) && TryParse(written, out var after) && JsonNode.DeepEquals(before, after);
    }

    /// <summary>Returns null unless the text has exactly the members of its type. Nearly every text does, and is read only once.</summary>
    private object? ReadExactly(string json, Type type)
    {
        try
        {
            return JsonSerializer.Deserialize(json, type, _exact);
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException)
        {
            return null;
        }
    }
}

/// <summary>A stored value that was read.</summary>
/// <param name="Value">The value.</param>
/// <param name="Json">Its text in the current form, which the lenient serializer reads without loss.</param>
/// <param name="Kept">Its unknown members, if it is a <see cref="JsonOrigin.State"/> and has any.</param>
internal readonly record struct StoredValue(object Value, string Json, KeptMembers? Kept);
