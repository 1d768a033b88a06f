using System.Text.Json;
using Actors.Hosting;
using Actors.Records;
using Actors.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Feed;

/// <summary>
/// A <see cref="RecordStream{T}"/> at an application's own endpoint. It does what the API's middleware does for <c>/observe</c>, and
/// needs none of the API's services.
/// </summary>
/// <param name="key">Identifies the record for its share of the streams.</param>
/// <param name="observe">Begins to observe after a version, or from the start.</param>
/// <param name="selector">Returns what the application sends of the record.</param>
internal sealed class LiveResult<T, TValue>(string key, Func<long?, Observer<T>> observe, Func<T, TValue> selector) : IResult
    where T : class
{
    /// <summary>Returns what is sent while the record does not exist. Without it, the event is <c>absent</c>.</summary>
    internal Func<TValue>? SelectAbsent { get; init; }

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        EventSourceRetry.Allow(httpContext);
        var gate = ClientRequestGates.Of(httpContext.RequestServices);
        var load = new RequestLoad(Waits: true, key, BodyBytes: 0);
        if ((KeptConnections.RefuseStream(httpContext) ?? gate.TryEnter(load)) is { } full)
        {
            // Otherwise each refused browser would keep a connection.
            ConnectionGate.CloseAfterResponse(httpContext);
            await Problems.WriteAsync(httpContext, full).ConfigureAwait(false);
            return;
        }

        try
        {
            var failure = await TryStreamAsync(httpContext).ConfigureAwait(false);
            if (failure is null) return;

            // A reader notices the broken connection, and resumes after the last id.
            if (httpContext.Response.HasStarted) httpContext.Abort();
            else await Problems.WriteAsync(httpContext, failure).ConfigureAwait(false);
        }
        finally
        {
            gate.Leave(load);
        }
    }

    /// <summary>A process in a cluster serves for a while after its stop has begun.</summary>
    private static CancellationToken ClosingOf(IServiceProvider services)
        => services.GetService<Drain>()?.Closing ?? services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;

    /// <summary>As the framework writes the values of its own server-sent events.</summary>
    private static EventText TextOf(TValue value, JsonSerializerOptions json)
        => new(value as string ?? JsonSerializer.Serialize<object?>(value, json));

    /// <summary>Returns why the stream cannot begin or continue, or null if it has ended in order.</summary>
    private async Task<Refusal?> TryStreamAsync(HttpContext http)
    {
        var aborted = http.RequestAborted;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(aborted, ClosingOf(http.RequestServices));
        http.RequestAborted = over.Token;
        try
        {
            await StreamAsync(http).ConfigureAwait(false);
            return null;
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            if (aborted.IsCancellationRequested || http.Response.HasStarted) return null;
            return new Refusal(ActorsErrorCode.Unavailable, "This process is stopping. Try again.");
        }
        catch (RefusedException exception)
        {
            return exception.Refusal;
        }
        catch (ActorsException exception)
        {
            return exception.Refusal;
        }
        finally
        {
            http.RequestAborted = aborted;
        }
    }

    private async Task StreamAsync(HttpContext http)
    {
        var json = http.RequestServices.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        var stream = new RecordStream<T>(http, "message", record => TextOf(selector(record), json))
        {
            BodyOfAbsent = SelectAbsent is null ? null : () => TextOf(SelectAbsent(), json),
        };
        var seenVersion = LastEventId.Read(http.Request, name: "").ToVersion();
        var result = await stream.OpenAsync(observe(seenVersion)).ConfigureAwait(false);
        await result.ExecuteAsync(http).ConfigureAwait(false);
    }
}
