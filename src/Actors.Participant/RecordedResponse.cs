using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Actors.Participant;

/// <summary>What a result has written. Only executing a result tells its status and body.</summary>
internal sealed record RecordedResponse(int StatusCode, Dictionary<string, string?[]> Headers, byte[] Body) : IResult, IStatusCodeHttpResult
{
    internal const string Json = "application/json; charset=utf-8";

    int? IStatusCodeHttpResult.StatusCode => StatusCode;

    /// <summary>A 202 says that the request is still in progress.</summary>
    internal bool IsSuccess => StatusCode is >= 200 and <= 299 and not StatusCodes.Status202Accepted;

    internal bool IsRefusal => StatusCode is StatusCodes.Status409Conflict or StatusCodes.Status422UnprocessableEntity;

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.StatusCode = StatusCode;
        foreach (var (name, values) in Headers) response.Headers[name] = values;

        // From other services, a 409 or 422 can also mean that an earlier attempt is in progress, or was executed.
        if (IsRefusal) response.Headers["Actors-Refused"] = "true";
        if (Body.Length > 0) await response.Body.WriteAsync(Body, httpContext.RequestAborted).ConfigureAwait(false);
    }

    internal static RecordedResponse OfJson(int status, string json)
        => new(status, new() { [HeaderNames.ContentType] = [Json] }, Encoding.UTF8.GetBytes(json));

    /// <summary>Executes a result without sending anything, and leaves the response as it was.</summary>
    internal static async Task<RecordedResponse> RecordAsync(HttpContext http, IResult result)
    {
        var response = http.Response;
        var status = response.StatusCode;
        var headers = response.Headers.ToList();
        var network = http.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        using var body = new MemoryStream();
        var buffer = new StreamResponseBodyFeature(body);
        http.Features.Set<IHttpResponseBodyFeature>(buffer);
        try
        {
            await result.ExecuteAsync(http).ConfigureAwait(false);
            await buffer.CompleteAsync().ConfigureAwait(false);

            // Results stop writing without an exception when the caller has gone.
            http.RequestAborted.ThrowIfCancellationRequested();
            var added = response.Headers.Except(headers).ToDictionary(header => header.Key, header => header.Value.ToArray());
            return new RecordedResponse(response.StatusCode, added, body.ToArray());
        }
        finally
        {
            http.Features.Set(network);
            response.StatusCode = status;
            response.Headers.Clear();
            foreach (var (name, values) in headers) response.Headers[name] = values;
        }
    }
}
