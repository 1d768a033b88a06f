using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using System.Text.Unicode;
using Actors.Compatibility;
using Actors.Leases;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;

namespace Actors.Requests;

/// <summary>Reads request bodies: JSON only, strict, bounded.</summary>
internal static class JsonBody
{
    /// <summary>The largest body, in bytes.</summary>
    internal const int BytesMax = 1024 * 1024;

    private static readonly JsonSerializerOptions Options = new(ActorsJson.Options) { Converters = { new LabelSetsConverter() } };

    /// <summary>Reads the body as a <typeparamref name="T"/>.</summary>
    /// <exception cref="RefusedException">It is not JSON, not a <typeparamref name="T"/>, or too large.</exception>
    internal static async Task<T> ReadAsync<T>(HttpRequest request)
        where T : class
    {
        var text = await ReadTextAsync(request).ConfigureAwait(false);
        try
        {
            return JsonSerializer.Deserialize<T>(text.Span, Options) ?? throw Invalid($"The body is null. {Allowed<T>()}", request);
        }
        catch (JsonException exception)
        {
            // The serializer's own sentence names .NET types.
            throw Invalid($"{Explain<T>(exception.Path ?? "$")} {Allowed<T>()}", request);
        }
    }

    /// <summary>Reads the body as a <typeparamref name="T"/>; null if there is no body.</summary>
    /// <exception cref="RefusedException">It is not JSON, not a <typeparamref name="T"/>, or too large.</exception>
    internal static async Task<T?> ReadOptionalAsync<T>(HttpRequest request)
        where T : class
        => request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }
            ? null
            : await ReadAsync<T>(request).ConfigureAwait(false);

    /// <summary>Reads the body as any JSON value and returns its text.</summary>
    /// <exception cref="RefusedException">It is not JSON, or too large.</exception>
    internal static async Task<string> ReadJsonAsync(HttpRequest request)
    {
        var bytes = await ReadTextAsync(request).ConfigureAwait(false);
        return System.Text.Encoding.UTF8.GetString(bytes.Span);
    }

    internal static void Describe(EndpointBuilder endpoint, Type type, bool isOptional = false)
    {
        endpoint.Metadata.Add(new AcceptsMetadata(["application/json"], type, isOptional));
        Problems.Describe(endpoint, ActorsErrorCode.MalformedJson, ActorsErrorCode.TooLarge);
        Problems.Describe(endpoint, StatusCodes.Status415UnsupportedMediaType);
    }

    // Checks first that the body is JSON at all: "not JSON" and "the wrong JSON" are different errors.
    private static async Task<ReadOnlyMemory<byte>> ReadTextAsync(HttpRequest request)
    {
        if (!request.HasJsonContentType())
        {
            throw new RefusedException(
                new Refusal(ActorsErrorCode.NotSupported, "The body must be JSON. Send the header 'Content-Type: application/json'."),
                StatusCodes.Status415UnsupportedMediaType);
        }

        var bytes = await ReadBytesAsync(request).ConfigureAwait(false);
        try
        {
            if (!IsUnicode(bytes.Span))
            {
                throw new RefusedException(new Refusal(
                    ActorsErrorCode.MalformedJson, "The body contains invalid Unicode text: bytes that are not UTF-8, or half of a surrogate pair, such as \\ud800."));
            }

            using var document = JsonDocument.Parse(
                bytes, new JsonDocumentOptions { MaxDepth = ActorsJson.DepthMax, AllowDuplicateProperties = false });
            return bytes;
        }
        catch (JsonException exception)
        {
            throw new RefusedException(new Refusal(
                ActorsErrorCode.MalformedJson,
                $"The body is not valid JSON: {Explain(exception)} At most {ActorsJson.DepthMax} levels are allowed, and no repeated members."));
        }
    }

    /// <summary>
    /// Whether every name and value is valid text. The parser does not check that, so half a surrogate pair would fail later, or be stored as
    /// another character.
    /// </summary>
    private static bool IsUnicode(ReadOnlySpan<byte> json)
    {
        if (!Utf8.IsValid(json)) return false;
        if (json.IndexOf("\\u"u8) < 0) return true;
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = ActorsJson.DepthMax });
        try
        {
            while (reader.Read())
            {
                if (reader.ValueIsEscaped) reader.GetString();
            }

            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    private static async Task<ReadOnlyMemory<byte>> ReadBytesAsync(HttpRequest request)
    {
        if (request.ContentLength > BytesMax) throw TooLarge();
        using var buffer = new MemoryStream((int)(request.ContentLength ?? 1024));
        var chunk = new byte[16 * 1024];
        while (true)
        {
            var read = await request.Body.ReadAsync(chunk, request.HttpContext.RequestAborted).ConfigureAwait(false);
            if (read == 0) return buffer.ToArray();
            buffer.Write(chunk, 0, read);
            if (buffer.Length > BytesMax) throw TooLarge();
        }
    }

    private static RefusedException TooLarge() => new(new Refusal(
        ActorsErrorCode.TooLarge, $"The body is too large. At most {BytesMax} bytes are allowed."));

    private static RefusedException Invalid(string wrong, HttpRequest request) => RequestHeaders.Refuse(
        $"The body of {request.Method} {request.Path.Value} is not valid. {wrong} The schema is at /openapi/v1.json.");

    private static string Explain<T>(string path)
    {
        var member = ActorsJson.Options.GetTypeInfo(typeof(T)).Properties.FirstOrDefault(member => path == $"$.{member.Name}");
        var type = member is null ? null : Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType;
        return type is { IsEnum: true }
            ? $"Unknown {member!.Name}. Use {WireWords.Of(type)}."
            : $"The value at '{path}' has the wrong type or is unknown, or a required member is missing.";
    }

    private static string Allowed<T>()
    {
        var members = ActorsJson.Options.GetTypeInfo(typeof(T)).Properties.Select(member => member.IsRequired ? $"{member.Name} (required)" : member.Name);
        return $"Allowed members: {string.Join(", ", members)}.";
    }

    private static string Explain(JsonException exception)
    {
        // The reader's own sentence, without the path that it repeats at its end.
        var message = exception.Message;
        var path = message.IndexOf(" Path:", StringComparison.Ordinal);
        var sentence = path > 0 ? message[..path] : message;
        return string.IsNullOrEmpty(exception.Path) ? sentence : $"at {exception.Path}: {sentence}";
    }
}

/// <summary>A handler's parameter: the request's JSON body.</summary>
internal sealed record Body<T>(T Value) : IBindableFromHttpContext<Body<T>>, IEndpointParameterMetadataProvider
    where T : class
{
    public static async ValueTask<Body<T>?> BindAsync(HttpContext context, ParameterInfo parameter)
        => new(await JsonBody.ReadAsync<T>(context.Request).ConfigureAwait(false));

    public static void PopulateMetadata(ParameterInfo parameter, EndpointBuilder builder)
        => JsonBody.Describe(builder, typeof(T));
}

/// <summary>A handler's parameter: the request's JSON body, which may be missing.</summary>
internal sealed record OptionalBody<T>(T? Value) : IBindableFromHttpContext<OptionalBody<T>>, IEndpointParameterMetadataProvider
    where T : class
{
    public static async ValueTask<OptionalBody<T>?> BindAsync(HttpContext context, ParameterInfo parameter)
        => new(await JsonBody.ReadOptionalAsync<T>(context.Request).ConfigureAwait(false));

    public static void PopulateMetadata(ParameterInfo parameter, EndpointBuilder builder)
        => JsonBody.Describe(builder, typeof(T), isOptional: true);
}

/// <summary>A handler's parameter: any JSON value, as text.</summary>
internal sealed record AnyBody(string Json) : IBindableFromHttpContext<AnyBody>, IEndpointParameterMetadataProvider
{
    public static async ValueTask<AnyBody?> BindAsync(HttpContext context, ParameterInfo parameter)
        => new(await JsonBody.ReadJsonAsync(context.Request).ConfigureAwait(false));

    public static void PopulateMetadata(ParameterInfo parameter, EndpointBuilder builder)
        => JsonBody.Describe(builder, typeof(JsonElement));
}

/// <summary>A page of a list.</summary>
/// <param name="Items">The items of this page.</param>
/// <param name="NextCursor">The 'cursor' of the next page. Left out on the last page.</param>
internal sealed record ListBody<T>(IReadOnlyList<T> Items, string? NextCursor = null);

/// <summary>A count.</summary>
/// <param name="Count">How many there are.</param>
internal sealed record CountBody(long Count);

/// <summary>Metadata in bodies: strings by name.</summary>
internal static class MetadataBody
{
    /// <summary>Reads it; null stays null.</summary>
    /// <exception cref="RefusedException">A value is null.</exception>
    internal static ImmutableSortedDictionary<string, string>? Read(ImmutableDictionary<string, string?>? metadata)
        => metadata?.ToImmutableSortedDictionary(
            pair => pair.Key,
            pair => pair.Value ?? throw RequestHeaders.Refuse($"'{pair.Key}' is null. It must be a string."),
            StringComparer.Ordinal);
}

/// <summary>Durations in bodies: numbers of seconds, fractions allowed.</summary>
internal static class Seconds
{
    /// <summary>Reads the time to live of a lease.</summary>
    /// <exception cref="RefusedException">It is out of range.</exception>
    internal static TimeSpan ReadTtl(double? ttlSeconds)
        => ttlSeconds is { } seconds ? Read("ttlSeconds", seconds, LeaseRules.TtlMin, LeaseRules.TtlMax) : LeaseRules.TtlDefault;

    /// <summary>Returns the time left, so that callers need not compare their clock with the database's; null if it is not known.</summary>
    internal static double? Until(DateTimeOffset end, DateTimeOffset? now)
        => end - now is { } left ? Math.Round(Math.Max(0, left.TotalSeconds), 3) : null;

    /// <summary>Reads a duration within its range.</summary>
    /// <exception cref="RefusedException">It is out of range, or no number.</exception>
    internal static TimeSpan Read(string member, double seconds, TimeSpan min, TimeSpan max)
        => double.IsFinite(seconds) && seconds >= min.TotalSeconds && seconds <= max.TotalSeconds
            ? TimeSpan.FromSeconds(seconds)
            : throw RequestHeaders.Refuse(FormattableString.Invariant(
                $"'{member}' is {seconds}. It must be a number of seconds from {min.TotalSeconds} to {max.TotalSeconds}."));
}
