using System.Threading.RateLimiting;
using Actors.Calls;

namespace Actors.RateLimits;

/// <summary>Rate limits that all processes of the cluster share.</summary>
public sealed class RateLimitClient
{
    private static readonly TimeSpan RetryAfterFailure = TimeSpan.FromSeconds(1);

    private readonly ShardQueue[] _shards;
    private readonly TimeProvider _time;

    internal RateLimitClient(GrainCalls calls, TimeProvider time)
        : this((shard, requests, cancellationToken) => CallAsync(calls, shard, requests, cancellationToken), calls.AttemptTimeout, time)
    {
    }

    internal RateLimitClient(ShardCall call, TimeSpan timeout, TimeProvider time)
    {
        _time = time;
        _shards = [.. Enumerable.Range(0, RateLimitRules.Shards).Select(shard => new ShardQueue($"{shard}", call, timeout, time))];
        RateLimitClientInstruments.Begin();
    }

    /// <summary>
    /// Takes permits from the bucket of a key: all, or none. It does not wait for permits. If the cluster does not respond, it returns
    /// within twice <see cref="ActorsClientOptions.AttemptTimeout"/>, with a <see cref="RateLimitDecision.Failure"/>.
    /// </summary>
    /// <param name="limit">The limit.</param>
    /// <param name="key">Whose bucket it is: any text, such as a user's id. Only a hash of it leaves the process.</param>
    /// <param name="permits">How many to take, at most the limit. 0 only asks whether one is left.</param>
    /// <param name="cancellationToken">Cancels the wait. The permits may still be taken.</param>
    /// <exception cref="ArgumentOutOfRangeException">No bucket of the limit can have so many permits.</exception>
    public async Task<RateLimitDecision> AcquireAsync(
        RateLimit limit, string key, int permits = 1, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(limit);
        ArgumentNullException.ThrowIfNull(key);
        if (limit.FindPermitsFault(permits) is { } fault) throw new ArgumentOutOfRangeException(nameof(permits), fault);
        cancellationToken.ThrowIfCancellationRequested();

        var (shard, request) = limit.RequestOf(key, permits);
        var answer = await _shards[shard].AskAsync(request).WaitAsync(cancellationToken).ConfigureAwait(false);
        var decision = Decide(limit, answer);
        RateLimitClientInstruments.Decided(decision);
        return decision;
    }

    /// <summary>
    /// Returns the bucket of a key as a <see cref="RateLimiter"/>. Use its <c>AcquireAsync</c>: <c>AttemptAcquire</c> cannot wait for the
    /// cluster, so it takes nothing and always fails.
    /// </summary>
    /// <param name="limit">The limit.</param>
    /// <param name="key">Whose bucket it is.</param>
    public RateLimiter CreateLimiter(RateLimit limit, string key)
    {
        ArgumentNullException.ThrowIfNull(limit);
        ArgumentNullException.ThrowIfNull(key);
        return new ClusterRateLimiter(this, limit, key, _time);
    }

    /// <summary>Returns a key's bucket for a policy of ASP.NET Core's middleware, or a <see cref="PartitionedRateLimiter"/>.</summary>
    /// <remarks>
    /// A refused lease has the metadata <c>RetryAfter</c>, rounded up to whole seconds. To send it as a header, set <c>OnRejected</c> in
    /// the options of the middleware. If you chain limiters, put this one first, so that no other limiter is asked twice. .NET discards the
    /// chain of a policy soon after one of its limiters is idle, and the other limiters in it then lose their counts.
    /// </remarks>
    /// <param name="limit">The limit. A policy can choose a different one for each request.</param>
    /// <param name="key">Whose bucket it is.</param>
    public RateLimitPartition<string> GetPartition(RateLimit limit, string key)
    {
        ArgumentNullException.ThrowIfNull(limit);
        ArgumentNullException.ThrowIfNull(key);
        var limiter = new ClusterRateLimiter(this, limit, key, _time) { IsWholePartition = true };

        // The middleware keeps the first limiter of a partition, so the partition's key has everything in which limiters differ.
        return new($"{limit.Name}/{limit.Limit}/{limit.Period.Ticks}/{limit.AllowWhenUnavailable}/{key}", _ => limiter);
    }

    // The grain never waits, so it gains nothing from the token, which would cost every call a registration.
    private static Task<PermitReply[]> CallAsync(
        GrainCalls calls, string shard, PermitRequest[] requests, CancellationToken cancellationToken) => calls.InvokeAsync(
        _ => calls.Grain<IRateLimitGrain>(RateLimitRules.GrainType, shard).TakeAsync(requests, CancellationToken.None),
        repeatable: false,
        cancellationToken);

    private static RateLimitDecision Decide(RateLimit limit, ShardAnswer answer) => answer.Reply.Outcome switch
    {
        PermitOutcome.Allowed => new() { IsAllowed = true, Remaining = answer.Reply.Remaining },
        PermitOutcome.Refused => new() { Remaining = answer.Reply.Remaining, RetryAfter = RoundUp(answer.Reply.Wait) },

        // The cluster is not known to be away, and a flood must not open the limit.
        _ when answer.Failure == ShardQueue.TooMany => new() { RetryAfter = RetryAfterFailure, Failure = answer.Failure },
        _ => new()
        {
            IsAllowed = limit.AllowWhenUnavailable,
            RetryAfter = limit.AllowWhenUnavailable ? TimeSpan.Zero : RetryAfterFailure,
            Failure = answer.Failure ?? NoRoom(limit),
        },
    };

    private static Refusal NoRoom(RateLimit limit) => new(
        ActorsErrorCode.Overloaded,
        $"The silo has no room for another key of the rate limit '{limit.Name}'. "
            + "Use fewer keys or shorter periods, or give the silo more memory.");

    private static TimeSpan RoundUp(long nanoseconds)
        => TimeSpan.FromTicks((nanoseconds + TimeSpan.NanosecondsPerTick - 1) / TimeSpan.NanosecondsPerTick);
}
