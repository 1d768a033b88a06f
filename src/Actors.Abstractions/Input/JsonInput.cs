using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Actors.Input;

/// <summary>Reads the JSON text of request bodies, files and arguments, and checks that it is one value that all readers accept.</summary>
internal sealed class JsonInput(JsonDocumentOptions options)
{
    private const string HalfPair = "The text has half of a surrogate pair, such as \\ud800. Use whole characters.";

    internal static JsonInput Strict { get; } = new(new() { MaxDepth = ActorsJson.DepthMax, AllowDuplicateProperties = false });

    /// <summary>Also allows comments and trailing commas, as <c>appsettings.json</c> does.</summary>
    internal static JsonInput Relaxed { get; }
        = new(Strict.Options with { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });

    /// <summary>The options with which to parse what this reader has returned.</summary>
    internal JsonDocumentOptions Options => options;

    /// <summary>Decodes and checks a text.</summary>
    /// <param name="bytes">The text as it was sent or saved.</param>
    /// <param name="json">The same text in UTF-8, without a byte order mark.</param>
    /// <param name="fault">Where the first error is, and what to do. It quotes no value, because that can be a secret.</param>
    internal bool TryRead(ReadOnlyMemory<byte> bytes, out ReadOnlyMemory<byte> json, [NotNullWhen(false)] out string? fault)
    {
        json = bytes;

        // Nearly every request body is like this, and needs no copy.
        var isPlainUtf8 = Utf8.IsValid(bytes.Span) && !bytes.Span.StartsWith(Encoding.UTF8.Preamble);
        if (isPlainUtf8) fault = FindError(json);
        else if (TextInput.TryDecode(bytes.ToArray(), out var text)) return TryRead(text, out json, out fault);
        else fault = TextInput.NotUtf8;
        return fault is null;
    }

    /// <summary>Checks a text that is decoded already.</summary>
    internal bool TryRead(string text, out ReadOnlyMemory<byte> json, [NotNullWhen(false)] out string? fault)
    {
        try
        {
            json = TextInput.StrictUtf8.GetBytes(text.TrimStart('\uFEFF'));
            fault = FindError(json);
        }
        catch (EncoderFallbackException)
        {
            json = default;
            fault = HalfPair;
        }

        return fault is null;
    }

    /// <summary>Returns the first error in valid UTF-8, or null if there is none.</summary>
    internal string? FindError(ReadOnlyMemory<byte> json)
    {
        try
        {
            using var document = JsonDocument.Parse(json, options);

            // Only writing checks that escapes are whole characters.
            var hasSurrogates = json.Span.IndexOf("\\ud"u8) >= 0 || json.Span.IndexOf("\\uD"u8) >= 0;
            if (!hasSurrogates) return null;
            using var writer = new Utf8JsonWriter(Stream.Null);
            document.WriteTo(writer);
            return null;
        }
        catch (JsonException exception)
        {
            return JsonSyntax.Explain(json.Span, exception);
        }
        catch (InvalidOperationException)
        {
            return HalfPair;
        }
    }
}
