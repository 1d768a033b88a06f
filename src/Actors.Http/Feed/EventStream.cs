using System.Buffers;
using System.Net.ServerSentEvents;
using System.Text;
using System.Text.Json;
using Actors.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Actors.Feed;

/// <summary>
/// Writes server-sent events. The headers are sent at once, so that the reader of a quiet stream knows that it is connected. An item without
/// data sends only its id, which readers keep to resume from. The framework's own result can do neither.
/// </summary>
internal sealed class EventStream<T>(IAsyncEnumerable<SseItem<T?>> events) : IResult
    where T : class
{
    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = "text/event-stream";
        response.Headers.CacheControl = "no-store";

        // nginx and others would buffer the first few kilobytes.
        response.Headers["X-Accel-Buffering"] = "no";

        // So would IIS, and the middleware that compresses responses.
        httpContext.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        await response.Body.FlushAsync(httpContext.RequestAborted).ConfigureAwait(false);
        if (HttpMethods.IsHead(httpContext.Request.Method)) return;
        await foreach (var item in events.WithCancellation(httpContext.RequestAborted).ConfigureAwait(false))
        {
            if (item.Data is { } data) WriteEvent(response.BodyWriter, item.EventType, data);
            Write(response.BodyWriter, $"id: {item.EventId}\n\n");
            await response.BodyWriter.FlushAsync(httpContext.RequestAborted).ConfigureAwait(false);
        }
    }

    private static void WriteEvent(IBufferWriter<byte> writer, string type, T data)
        => Write(writer, $"event: {type}\ndata: {TextOf(data)}\n");

    /// <summary>A line break would end the event. A converter of the application can write one between the tokens of a state.</summary>
    private static string TextOf(T data) => data is EventText own
        ? string.Join("\ndata: ", own.Text.Split(["\r\n", "\r", "\n"], StringSplitOptions.None))
        : JsonSerializer.Serialize(data, JsonReplies.Options).Replace('\r', ' ').Replace('\n', ' ');

    private static void Write(IBufferWriter<byte> writer, string text) => Encoding.UTF8.GetBytes(text, writer);
}

/// <summary>The data of an event, which is sent as it is.</summary>
internal sealed record EventText(string Text);
