using System.Buffers;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json;
using Actors.Input;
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

    /// <summary>Reads the body as a <typeparamref name="T"/>.</summary>
    /// <exception cref="RefusedException">It is not JSON, not a <typeparamref name="T"/>, or too large.</exception>
    internal static async Task<T> ReadAsync<T>(HttpRequest request)
        where T : class
    {
        var text = await ReadTextAsync(request).ConfigureAwait(false);
        try
        {
            return WholeNumbers.Deserialize<T>(text, ActorsJson.Options) ?? throw new JsonException();
        }
        catch (JsonException exception)
        {
            // The serializer's own sentence names .NET types.
            throw Invalid(Explain<T>(text, exception.Path ?? "$"), request);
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
        JsonMediaTypes.Check(request);
        var bytes = await ReadBytesAsync(request).ConfigureAwait(false);
        if (!JsonInput.Strict.TryRead(bytes, out var json, out var fault))
        {
            throw new RefusedException(new Refusal(ActorsErrorCode.MalformedJson, $"The body is not valid JSON. {fault}"));
        }

        // Text in another encoding can be longer in UTF-8.
        return json.Length > BytesMax ? throw TooLarge() : json;
    }

    /// <summary>The server's pooled buffers hold a small body. Memory is allocated only for bytes that have arrived.</summary>
    private static async Task<ReadOnlyMemory<byte>> ReadBytesAsync(HttpRequest request)
    {
        if (request.ContentLength > BytesMax) throw TooLarge();

        var body = new ArrayBufferWriter<byte>();
        while (true)
        {
            var read = await request.BodyReader.ReadAsync(request.HttpContext.RequestAborted).ConfigureAwait(false);
            var length = read.Buffer.Length;
            var fits = body.WrittenCount + length <= BytesMax;
            if (fits && length > 0)
            {
                read.Buffer.CopyTo(body.GetSpan((int)length));
                body.Advance((int)length);
            }

            request.BodyReader.AdvanceTo(read.Buffer.End);
            if (!fits) throw TooLarge();
            request.HttpContext.Features.Get<BodyAllowance>()?.Cover(body.WrittenCount);
            if (read.IsCompleted) return body.WrittenMemory;
        }
    }

    private static RefusedException TooLarge() => new(new Refusal(
        ActorsErrorCode.TooLarge, $"The body is too large. At most {BytesMax} bytes are allowed."));

    private static RefusedException Invalid(string wrong, HttpRequest request) => RequestHeaders.Refuse(
        $"The body of {request.Method} {request.Path.Value} is not valid. {wrong} The schema is at /openapi/v1.json.");

    private static string Explain<T>(ReadOnlyMemory<byte> json, string path)
    {
        using var document = JsonDocument.Parse(json);
        var mismatch = JsonMismatch.Find(document.RootElement, ActorsJson.Options.GetTypeInfo(typeof(T)), path);
        var (culprit, cause) = FindCause(mismatch, path);
        json.Span.Overlaps(JsonMarshal.GetRawUtf8Value(culprit), out var offset);
        var members = mismatch.Type.Properties.Select(member => member.IsRequired ? $"{member.Name} (required)" : member.Name);
        var allowed = string.Join(", ", members.DefaultIfEmpty("none"));

        // A single line tells nothing, and is usually not what the user has written: the command sends each file so.
        var line = json.Span.Trim("\r\n"u8).Contains((byte)'\n') ? $"Line {json.Span[..offset].Count((byte)'\n') + 1}: " : "";
        return $"{line}{cause} Allowed members{mismatch.Within}: {allowed}.";
    }

    private static (JsonElement Culprit, string Cause) FindCause(JsonMismatch mismatch, string path)
    {
        if (mismatch.Value.ValueKind != JsonValueKind.Object) return (mismatch.Value, "The body is not a JSON object.");
        if (mismatch.FindUnknown() is { } unknown) return (unknown.Value, $"The member '{mismatch.Path}.{unknown.Name}' is unknown.");
        if (mismatch.FindMissing() is [_, ..] missing) return (mismatch.Value, $"The object lacks {string.Join(", ", missing)}.");

        var declared = mismatch.Member?.PropertyType ?? typeof(object);
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        return type.IsEnum
            ? (mismatch.Culprit, $"Unknown {mismatch.Member!.Name}. Use {WireWords.Of(type)}.")
            : (mismatch.Culprit, $"The value at '{path}' has the wrong type or is out of range.{JsonErrors.Expect(mismatch.Member)}");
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
/// <param name="Unreadable">The ids of up to 20 entities that may match the query, but cannot be read. Left out if there is none.</param>
internal sealed record CountBody(long Count, IReadOnlyList<string>? Unreadable = null);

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
