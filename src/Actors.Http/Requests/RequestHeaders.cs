using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;

namespace Actors.Requests;

/// <summary>Reads headers and query parameters.</summary>
internal static class RequestHeaders
{
    /// <summary>Many proxies end a request after 60 s, and its caller would not see the reply.</summary>
    internal const int AnsweredSecondsMax = 50;

    internal const int IdempotencyKeyLengthMax = 200;

    /// <summary><c>Prefer: wait=N</c>, in whole seconds. Other preferences are ignored, as RFC 7240 requires.</summary>
    internal static TimeSpan Wait(HttpRequest request)
    {
        if (WaitText(request) is not { } text) return TimeSpan.Zero;
        return ReadWait(text) ?? throw Refuse($"'Prefer: wait={text}' is not valid. N in 'wait=N' must be a whole number of seconds.");
    }

    /// <summary>Returns the N of <c>wait=N</c>, shortened to what is waited at most; null if it is no whole number.</summary>
    internal static TimeSpan? ReadWait(string? text)
    {
        if (string.IsNullOrEmpty(text) || !text.All(char.IsAsciiDigit)) return null;
        var fits = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds);
        return TimeSpan.FromSeconds(fits ? Math.Min(seconds, AnsweredSecondsMax) : AnsweredSecondsMax);
    }

    /// <summary>The N of <c>Prefer: wait=N</c>, as it was sent; null if there is none.</summary>
    internal static string? WaitText(HttpRequest request) => request.Headers["Prefer"]
        .SelectMany(value => (value ?? "").Split(',', StringSplitOptions.TrimEntries))
        .FirstOrDefault(preference => preference.StartsWith("wait=", StringComparison.OrdinalIgnoreCase))?[5..];

    /// <summary>Whether the caller is prepared to wait. Also true for endpoints that never wait.</summary>
    internal static bool Waits(HttpRequest request)
    {
        foreach (var value in request.Headers["Prefer"])
        {
            if (value is not null && value.Contains("wait=", StringComparison.OrdinalIgnoreCase)) return true;
        }

        return false;
    }

    /// <summary><c>Idempotency-Key</c>, with or without quotes; null if there is none.</summary>
    internal static string? IdempotencyKey(HttpRequest request)
    {
        var values = request.Headers["Idempotency-Key"];
        if (values.Count == 0) return null;
        var key = values[0]?.Trim().Trim('"') ?? "";
        if (values.Count > 1 || key.Length is 0 or > IdempotencyKeyLengthMax || key.Any(c => c is < ' ' or > '~'))
        {
            throw Refuse($"The 'Idempotency-Key' is not valid. Send one key of 1 to {IdempotencyKeyLengthMax} visible ASCII characters.");
        }

        return key;
    }

    /// <summary>The entity tags of a header; null if there is no such header.</summary>
    internal static EntityTags? Tags(HttpRequest request, string header)
    {
        var values = request.Headers[header];
        return values.Count == 0
            ? null
            : EntityTags.Parse(values) ?? throw Refuse($"'{header}: {values}' is not valid. Send versions in double quotes, such as \"7\", separated by ',', or *.");
    }

    /// <summary>A version as an entity tag.</summary>
    internal static string ETag(long version) => string.Create(CultureInfo.InvariantCulture, $"\"{version}\"");

    /// <summary>A whole number in the query; null if there is none.</summary>
    internal static long? Number(HttpRequest request, string name, long min, long max)
    {
        if (!request.Query.TryGetValue(name, out var text)) return null;
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw Refuse($"'{name}' is '{text}'. It must be a whole number{(max == long.MaxValue ? $", {min} or more" : $" from {min} to {max}")}.");
    }

    /// <summary>
    /// Makes an endpoint refuse query parameters that its handler does not declare, and repeated ones: a misspelt filter would otherwise
    /// return too many items.
    /// </summary>
    internal static void RefuseUnknownQuery(EndpointBuilder endpoint)
    {
        if (endpoint is not RouteEndpointBuilder { RequestDelegate: { } next, RoutePattern: var route }) return;
        string[] allowed =
        [
            .. endpoint.Metadata.OfType<ParameterDescription>().Where(parameter => parameter.IsQuery).Select(parameter => parameter.Name),
            .. endpoint.Metadata.OfType<IParameterBindingMetadata>()
                .Where(parameter => parameter.ParameterInfo.ParameterType == typeof(string) && route.GetParameter(parameter.Name) is null)
                .Select(parameter => parameter.Name),
        ];
        endpoint.RequestDelegate = http =>
        {
            foreach (var (name, values) in http.Request.Query)
            {
                if (!allowed.Contains(name, StringComparer.Ordinal))
                {
                    throw Refuse($"Unknown query parameter '{name}'. {(allowed is [] ? "None is allowed here." : $"Allowed here: {string.Join(", ", allowed)}.")}");
                }

                if (values.Count > 1) throw Refuse($"The query parameter '{name}' is repeated. Send it once.");
            }

            return next(http);
        };
    }

    internal static RefusedException Refuse(string detail) => new(new Refusal(ActorsErrorCode.InvalidRequest, detail));
}
