using System.Text.Json;
using System.Text.Json.Nodes;

namespace Actors.Cli.Api;

/// <summary>The server refused a request, or did not answer. The message says what is wrong and what to do, in one line.</summary>
internal sealed class ApiException : Exception
{
    private ApiException(string message, int exitCode, Exception? inner = null) : base(message, inner) => ExitCode = exitCode;

    internal int ExitCode { get; }

    /// <summary>The stable code of the refusal; null without an answer that can be understood.</summary>
    internal string? Code { get; private init; }

    /// <summary>Whether the same request can succeed later.</summary>
    internal bool Retryable { get; private init; }

    /// <summary>Whether the request may have been carried out. Repeat it with the same key.</summary>
    internal bool OutcomeUnknown { get; private init; }

    /// <summary>The problem document, with facts such as 'holder'.</summary>
    internal JsonObject Problem { get; private init; } = [];

    internal static ApiException From(int status, byte[] body, string url)
    {
        JsonObject? problem = null;
        try
        {
            problem = JsonNode.Parse(body) as JsonObject;
        }
        catch (JsonException)
        {
            // Not from the API, but from a proxy, for example.
        }

        if (problem?["code"] is not { } code)
        {
            var hint = status switch
            {
                >= 500 => "Look at the logs of the server or the proxy.",
                401 or 403 => "The login of the application, or a proxy, has refused the request. Pass a token that it accepts.",
                _ => "Check that the address is that of an Actors server. Your own application must call app.MapActors().",
            };
            return new ApiException($"{url} answered {status}, and did not say why. {hint}", ExitCodes.Of(status)) { Retryable = status >= 500, OutcomeUnknown = status >= 500 };
        }

        var help = status == 401 ? $" Set {CallerToken.Variable} to a valid token." : "";
        return new ApiException($"{problem["detail"] ?? problem["title"]} ({code}){help}", ExitCodes.Of(status))
        {
            Code = code.ToString(),
            Retryable = problem["retryable"]?.GetValueKind() == JsonValueKind.True,
            OutcomeUnknown = status >= 500,
            Problem = problem,
        };
    }

    internal static ApiException NotTheApi(string url)
        => new($"{url} did not answer as an Actors server does. Set --server or ACTORS_URL to the address of one.", ExitCodes.Unavailable);

    internal static ApiException Unreachable(string url, Exception exception)
    {
        var cause = exception is OperationCanceledException ? "no answer in time" : exception.GetBaseException().Message.TrimEnd('.');
        var help = exception is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            ? "This machine must trust the authority of its certificate. On Linux, set SSL_CERT_FILE to the authority's PEM file."
            : "Start one with 'actors dev', or set --server or ACTORS_URL to the address of yours.";
        return new ApiException($"Cannot reach the server at {url} ({cause}). {help}", ExitCodes.Unavailable, exception)
        {
            Retryable = true,
            OutcomeUnknown = exception is not HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError },
        };
    }
}
