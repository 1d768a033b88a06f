using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;
using Actors.Input;

namespace Actors;

/// <summary>Explains invalid JSON in terms of its members and types, because the caller may not use .NET.</summary>
internal static class JsonErrors
{
    /// <summary>Explains why a text could not be read as <typeparamref name="T"/>.</summary>
    /// <param name="what">What the text is, such as "body of the command 'restock'".</param>
    /// <param name="json">The text.</param>
    /// <param name="exception">What reading it has thrown.</param>
    public static string Explain<T>(string what, string json, JsonException exception)
        => Explain(typeof(T), what, json, exception, ActorsJson.Options);

    /// <summary>Explains why <see cref="ActorsJson.ReadSent"/> has refused a text.</summary>
    internal static string ExplainSent(Type type, string what, string json, JsonException exception)
        => Explain(type, what, json, exception, ActorsJson.Sent);

    /// <summary>Explains why a text could not be read with these options.</summary>
    internal static string Explain(Type type, string what, string json, JsonException exception, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(exception);
        if (exception is InexactRequestException) return exception.Message;
        if (exception is HiddenSecretException) return $"The value at {exception.Path} is invalid. {exception.Message}";
        try
        {
            json = StoredJson.Modernize(json, type, options.IncludeFields);
            StoredJson.CheckDerivedTypes(json, type, options.IncludeFields);
        }
        catch (JsonException contradiction)
        {
            return contradiction.Message;
        }

        try
        {
            using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = ActorsJson.DepthMax, AllowDuplicateProperties = false });
            return ExplainMembers(what, document.RootElement, options.GetTypeInfo(type), exception.Path);
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException or ArgumentException)
        {
            // The last two are thrown for half of a surrogate pair.
            var sentence = $"The {what} is not valid JSON.";
            return JsonInput.Strict.TryRead(json, out _, out var fault) ? sentence : $"{sentence} {fault}";
        }
    }

    /// <summary>Returns an exception that explains why a stored state does not match its class.</summary>
    /// <param name="state">The state's class.</param>
    /// <param name="exception">What reading it has thrown.</param>
    public static JsonException Misfit(Type state, JsonException exception)
    {
        ArgumentNullException.ThrowIfNull(state);
        ArgumentNullException.ThrowIfNull(exception);
        return new JsonException(
            $"The stored value at '{exception.Path ?? "$"}' does not match {state.Name}. "
            + "Members that are stored must keep their type: restore it, or convert the value in IUpgradable.Upgrade.",
            exception.Path, exception.LineNumber, exception.BytePositionInLine, exception);
    }

    /// <summary>Returns a sentence that names the type of a member; empty if JSON has no name for it.</summary>
    internal static string Expect(JsonPropertyInfo? member)
        => member is not null && JsonForms.Of(member) is { } form ? $" Expected: {form}." : "";

    private static string ExplainMembers(string what, JsonElement body, JsonTypeInfo type, string? path)
    {
        var mismatch = JsonMismatch.Find(body, type, path);
        var expected = $"Allowed members{mismatch.Within}: {string.Join(", ", mismatch.Type.Properties.Select(Describe))}.";
        if (body.ValueKind != JsonValueKind.Object) return $"The {what} is not a JSON object. {expected}";
        if (mismatch.FindUnknown() is { } unknown) return $"The member '{unknown.Name}' is unknown. {expected}";
        if (mismatch.FindMissing() is [_, ..] missing) return $"The {what} lacks {string.Join(", ", missing)}{mismatch.Within}. {expected}";
        return $"The value at {path ?? "$"} is invalid.{Expect(mismatch.Member)} {expected}";
    }

    private static string Describe(JsonPropertyInfo member)
        => $"{member.Name}{(member.IsRequired ? "" : "?")}: {JsonForms.Of(member) ?? "value"}";
}
