using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using static Actors.ActorsErrorCode;
using static Actors.Locks.LockBodies;

namespace Actors.Locks;

/// <summary>Locks over HTTP.</summary>
internal static class LockEndpoints
{
    internal static void MapLocks(this IEndpointRouteBuilder v1)
    {
        var locks = v1.MapGroup("/locks").WithTags("Locks").AddEndpointFilter(HideLeases);
        locks.MapPost("/{name}/leases", AcquireAsync).WithName("AcquireLock")
            .WithSummary("Acquires a lock. With 'Prefer: wait=N' the request waits in the queue while others hold the lock.")
            .ProducesProblems(
                LockHeld, LockModeConflict, Deadlock, SessionEnded, LeaseExpired, RequestIdReused, TooManyWaiters, TooManyLocks, Recovering);
        locks.MapPut("/{name}/leases/{leaseId}", RenewAsync).WithName("RenewLock")
            .WithSummary("Renews a lease.").ProducesProblems(LeaseExpired);
        locks.MapDelete("/{name}/leases/{leaseId}", ReleaseAsync).WithName("ReleaseLock")
            .WithSummary("Releases a lease, or cancels a request that is still waiting. Safe to repeat.").ProducesProblems(LeaseExpired);
        locks.MapPut("/{name}/leases/{leaseId}/mode", ConvertAsync).WithName("ConvertLock")
            .WithSummary("Upgrades or downgrades a lease. With 'Prefer: wait=N' an upgrade waits for the other readers.")
            .ProducesProblems(LockHeld, LockModeConflict, UpgradeConflict, Deadlock, LeaseExpired, PreconditionFailed, TooManyWaiters, Recovering);
        locks.MapPut("/{name}/permits", SetPermitsAsync).WithName("SetLockPermits")
            .WithSummary("Changes how many can hold a semaphore at the same time.").ProducesProblems(LockModeConflict);
        locks.MapPost("/{name}/revocations", RevokeAsync).WithName("RevokeLock")
            .WithSummary("Asks a holder to release its lease. After the grace period the lease can no longer be renewed, and expires.")
            .ProducesProblems(PreconditionFailed);
        locks.MapDelete("/{name}/holder", BreakAsync).WithName("BreakLock")
            .WithSummary("Ends the lease whose fencing token is in 'If-Match'. For operators: the holder may still be working.")
            .ProducesProblems(PreconditionFailed, PreconditionRequired);
        locks.MapGet("/{name}", DescribeAsync).WithName("DescribeLock")
            .WithSummary("Returns a lock: who holds it, and how many wait. A lock that was never acquired is free.");
        locks.MapGet("/{name}/history", HistoryAsync).WithName("ListLockHistory")
            .WithSummary("Lists the last leases that ended, newest first, and how they ended.");
        locks.MapGet("/{name}/waiters", WaitersAsync).WithName("ListLockWaiters")
            .WithSummary("Lists the requests that wait for a lock, the next one first.");
        locks.MapGet("/{name}/check", CheckAsync).WithName("CheckLock")
            .WithSummary("Checks that a fencing token belongs to a current lease.").ProducesProblems(StaleFencingToken);
        locks.MapGet("", ListAsync).WithName("ListLocks")
            .WithSummary("Lists locks by name, as they were last stored, with the number of waiting requests. Contended locks are listed by wait, the longest first.").ProducesProblems(InvalidCursor);
    }

    /// <summary>Any caller who knows the id of a lease can release it, so only operators see it.</summary>
    private static async ValueTask<object?> HideLeases(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var reply = await next(context).ConfigureAwait(false);
        if (Caller.Can(context.HttpContext, Verb.Operate)) return reply;
        return reply switch
        {
            Versioned<LockBody> found => found.With(Hide),
            Ok<LockBody> { Value: { } found } => TypedResults.Ok(Hide(found)),
            Ok<ListBody<LockBody>> { Value: { } list } => TypedResults.Ok(list with { Items = [.. list.Items.Select(Hide)] }),
            Ok<ListBody<WaiterBody>> { Value: { } list } => TypedResults.Ok(list with { Items = [.. list.Items.Select(HideWaiter)] }),
            _ => reply,
        };

        static LockBody Hide(LockBody body) => body with
        {
            Holders = [.. body.Holders.Select(holder => holder with { LeaseId = null, Session = null })],
            Waiters = body.Waiters is null ? null : [.. body.Waiters.Select(HideWaiter)],
        };
        static WaiterBody HideWaiter(WaiterBody waiter) => waiter with { RequestId = null, Session = null };
    }

    private static async Task<Created<LeaseBody>> AcquireAsync(
        HttpContext http, ActorsClient actors, string name, IdempotencyKey key, Wait wait, Body<AcquireLockBody> body)
    {
        var command = LockRequests.Acquire(body.Value, key.Value ?? Guid.NewGuid().ToString("N"));
        LockGrant? lease = null;
        try
        {
            lease = await actors.Locks.AcquireLeaseAsync(name, command, wait.Time, http.RequestAborted).ConfigureAwait(false);
            http.RequestAborted.ThrowIfCancellationRequested();
        }
        catch (Exception exception) when (key.Value is null && exception
            is OperationCanceledException or ActorsException { AttemptUnanswered: true } or ActorsException { IsTransient: true })
        {
            // No other request has this id, so a lock that is still granted to it would stay until its TTL has passed. A request with a key may
            // have been sent again, by its caller or by a load balancer, and the lock may be in use.
            _ = actors.Locks.CancelRequestAsync(name, command.RequestId);
            throw;
        }

        if (lease.Replayed) http.Response.Headers[Entities.EntityEndpoints.Replayed] = "true";
        return JsonReplies.Created(http, Of(lease), lease.LeaseId);
    }

    private static async Task<Ok<LeaseBody>> RenewAsync(
        ActorsClient actors, string name, string leaseId, OptionalBody<RenewLockBody> body, CancellationToken cancellationToken)
    {
        TimeSpan? ttl = body.Value?.TtlSeconds is { } seconds ? Seconds.ReadTtl(seconds) : null;
        return TypedResults.Ok(Of(await actors.Locks.RenewLeaseAsync(name, leaseId, ttl, cancellationToken).ConfigureAwait(false)));
    }

    private static async Task<Ok<LeaseBody>> ConvertAsync(
        ActorsClient actors, string name, string leaseId, Wait wait, Body<ConvertLockBody> body, CancellationToken cancellationToken)
        => TypedResults.Ok(Of(await actors.Locks.ConvertLeaseAsync(
            name, leaseId, body.Value.FencingToken, body.Value.Mode, wait.Time, cancellationToken).ConfigureAwait(false)));

    private static async Task<NoContent> SetPermitsAsync(ActorsClient actors, string name, Body<PermitsBody> body, CancellationToken cancellationToken)
    {
        await actors.Locks.SetPermitsAsync(name, body.Value.Permits, cancellationToken).ConfigureAwait(false);
        return TypedResults.NoContent();
    }

    private static async Task<Accepted> RevokeAsync(ActorsClient actors, string name, Body<RevokeLockBody> body, CancellationToken cancellationToken)
    {
        var grace = Seconds.Read("graceSeconds", body.Value.GraceSeconds, TimeSpan.Zero, LockRules.RevokeGraceMax);
        await actors.Locks.RevokeAsync(name, body.Value.FencingToken, body.Value.Reason, grace, cancellationToken).ConfigureAwait(false);
        return TypedResults.Accepted((string?)null);
    }

    private static async Task<NoContent> ReleaseAsync(ActorsClient actors, string name, string leaseId, CancellationToken cancellationToken)
    {
        await actors.Locks.ReleaseLeaseAsync(name, leaseId, cancellationToken).ConfigureAwait(false);
        return TypedResults.NoContent();
    }

    private static async Task<NoContent> BreakAsync(
        ActorsClient actors, string name, IfMatchOne fencingToken, Body<BreakLockBody> body, CancellationToken cancellationToken)
    {
        await actors.Locks.BreakAsync(name, fencingToken.Value, body.Value.Reason, cancellationToken).ConfigureAwait(false);
        return TypedResults.NoContent();
    }

    private static async Task<Ok<LockBody>> DescribeAsync(
        ActorsClient actors, string name, QueryWords<LockPart> include, CancellationToken cancellationToken)
    {
        var query = new DescribeLock(include.Values.Contains(LockPart.Waiters), include.Values.Contains(LockPart.History));
        var found = await actors.Locks.DescribeAsync(name, query, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(Of(found) with
        {
            Waiters = query.Waiters ? [.. found.Waiters.Select(Of)] : null,
            History = query.History ? [.. found.History.Select(Of)] : null,
        });
    }

    private static async Task<Ok<ListBody<EndedLeaseBody>>> HistoryAsync(ActorsClient actors, string name, CancellationToken cancellationToken)
    {
        var described = await actors.Locks.DescribeAsync(name, new DescribeLock(History: true), cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new ListBody<EndedLeaseBody>([.. described.History.Select(Of)]));
    }

    private static async Task<Ok<ListBody<WaiterBody>>> WaitersAsync(ActorsClient actors, string name, CancellationToken cancellationToken)
    {
        var described = await actors.Locks.DescribeAsync(name, new DescribeLock(Waiters: true), cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new ListBody<WaiterBody>([.. described.Waiters.Select(Of)]));
    }

    private static async Task<Ok<LockCheckBody>> CheckAsync(ActorsClient actors, string name, QueryNumber token, CancellationToken cancellationToken)
    {
        if (token.Value is not { } given) throw RequestHeaders.Refuse("The query parameter 'token' is missing. Send the fencing token to check.");
        return await actors.Locks.CheckAsync(name, given, cancellationToken).ConfigureAwait(false) is { } refusal
            ? throw new RefusedException(refusal)
            : TypedResults.Ok(new LockCheckBody(name, given));
    }

    private static async Task<Ok<ListBody<LockBody>>> ListAsync(
        ActorsClient actors, string? prefix, QueryWord<LockFilter> state, Page page, CancellationToken cancellationToken)
    {
        var request = new ListLocks { Prefix = prefix ?? "", State = state.Value, Limit = page.Limit, Cursor = page.Cursor };
        var found = await actors.Locks.ListAsync(request, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new ListBody<LockBody>([.. found.Items.Select(Of)], found.NextCursor));
    }
}
