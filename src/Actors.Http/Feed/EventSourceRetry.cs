using Actors.Requests;
using Microsoft.AspNetCore.Http;

namespace Actors.Feed;

/// <summary>Answers a passing fault so that an EventSource reconnects. Any status but 200 would end it permanently.</summary>
internal static class EventSourceRetry
{
    internal const string ContentType = "text/event-stream";

    private const int DelayMillisecondsMin = 1000;
    private const int DelayMillisecondsMax = 3000;

    private static readonly object Allowed = new();

    /// <summary>Marks a request as one for a stream, although its endpoint does not declare that.</summary>
    internal static void Allow(HttpContext context) => context.Items[Allowed] = null;

    /// <summary>An EventSource bypasses caches. Other readers, such as the command line, can read a problem and need it.</summary>
    internal static bool IsNeeded(HttpContext context)
        => (RequestLoad.IsStream(context) || context.Items.ContainsKey(Allowed))
            && context.Request.Headers.Accept == ContentType
            && context.Request.GetTypedHeaders().CacheControl is { NoCache: true };

    internal static Task WriteAsync(HttpContext context, ActorsErrorCode code)
    {
        context.Response.StatusCode = StatusCodes.Status200OK;
        context.Response.ContentType = ContentType;
        context.Response.Headers.CacheControl = "no-store";

        // No empty line follows: it would end an event without an id, and the reader could forget its last one.
        var delay = Random.Shared.Next(DelayMillisecondsMin, DelayMillisecondsMax);
        return context.Response.WriteAsync($": {WireNames.Of(code)}\nretry: {delay}\n", context.RequestAborted);
    }
}
