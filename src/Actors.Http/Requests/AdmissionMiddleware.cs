using Actors.Calls;
using Actors.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Requests;

/// <summary>
/// Limits the number of concurrent requests to the API and their memory, and sends callers to another process during a shutdown.
/// </summary>
internal sealed class AdmissionMiddleware(RequestDelegate next, RequestGate gate, Drain drain, MemoryGuard memory)
{
    // A front end listens before it has joined its cluster. Load balancers that do not check /readyz send requests to it, and even more
    // of them if it refuses quickly, because it looks idle. Joining takes much less than this if a silo is running.
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(3);

    public async Task InvokeAsync(HttpContext context)
    {
        // The caller must open a new connection for its next request, and the load balancer sends that to another process.
        if (drain.IsStopping) ConnectionGate.CloseAfterResponse(context);

        var load = RequestLoad.Of(context);
        if ((CheckCalls(context) ?? CheckConnection(context) ?? gate.TryEnter(load)) is { } full)
        {
            // Otherwise each refused browser would keep a connection.
            if (RequestLoad.IsStream(context)) ConnectionGate.CloseAfterResponse(context);
            await Problems.WriteAsync(context, full).ConfigureAwait(false);
            return;
        }

        var allowance = load.BodyBytes > 0 && context.Request.ContentLength is null ? new BodyAllowance(gate, load) : null;
        if (allowance is not null) context.Features.Set(allowance);
        try
        {
            if (!await drain.HasStartedAsync(StartWait, context.RequestAborted).ConfigureAwait(false))
            {
                await SendOnAsync(context, "This process has not joined its cluster yet. Nothing was done. Try again, and see /readyz for the reason.", "1").ConfigureAwait(false);
                return;
            }

            if (!await MemoryAdmission.AdmitAsync(context, memory).ConfigureAwait(false))
            {
                await Problems.WriteAsync(context, MemoryAdmission.Refuse()).ConfigureAwait(false);
                return;
            }

            await (load.Waits ? WaitAsync(context) : next(context)).ConfigureAwait(false);
        }
        finally
        {
            gate.Leave(allowance?.Load ?? load);
        }
    }

    private static Refusal? CheckConnection(HttpContext context)
        => RequestLoad.IsStream(context) ? KeptConnections.RefuseStream(context) : null;

    /// <summary>The client would refuse the request too, but only after its body has taken processor time from admitted work.</summary>
    private static Refusal? CheckCalls(HttpContext context)
    {
        if (!RequestLoad.IsNewWork(context)) return null;
        var admission = context.RequestServices.GetRequiredService<ActorsClient>().Entities.Calls.Admission;
        var route = context.Request.RouteValues;
        var kind = route["type"] ?? route["definition"];
        return kind is string type && route["id"] is string id ? admission.Check(new CallTarget(type, id)) : admission.Check();
    }

    /// <summary>
    /// Returns 504, so that a load balancer may retry on another process. This is safe, because the Idempotency-Key stays the same.
    /// </summary>
    private static Task SendOnAsync(HttpContext context, string detail, string retryAfter) => Problems.WriteAsync(
        context, new Refusal(ActorsErrorCode.Unavailable, detail).With("retryAfterSeconds", retryAfter), StatusCodes.Status504GatewayTimeout);

    /// <summary>
    /// Ends the wait when the process closes. An event stream just ends, and its reader resumes it on another process. A long poll
    /// gets 504.
    /// </summary>
    private async Task WaitAsync(HttpContext context)
    {
        var aborted = context.RequestAborted;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(aborted, drain.Closing);
        context.RequestAborted = over.Token;
        try
        {
            await next(context).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested && !aborted.IsCancellationRequested)
        {
            context.RequestAborted = aborted;
            if (context.Response.HasStarted) return;
            await SendOnAsync(
                context, "This process is stopping, so the wait was ended. Repeat the request with the same Idempotency-Key to keep your place in the queue.", "0").ConfigureAwait(false);
        }
        finally
        {
            context.RequestAborted = aborted;
        }
    }
}
