using System.Threading.Channels;
using System.Threading.RateLimiting;
using Actors.RateLimits;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.RateLimits;

/// <summary>The client, against shards whose calls the test answers.</summary>
public sealed class RateLimitClientTests
{
    private static readonly RateLimit Lenient = new("api", 5, TimeSpan.FromMinutes(1));
    private static readonly RateLimit Strict = new("api", 5, TimeSpan.FromMinutes(1)) { AllowWhenUnavailable = false };

    private readonly Channel<Call> _calls = Channel.CreateUnbounded<Call>();
    private readonly FakeTimeProvider _time = new();
    private readonly RateLimitClient _client;

    public RateLimitClientTests() => _client = new RateLimitClient(CallAsync, TimeSpan.FromSeconds(1), _time);

    [Fact]
    public async Task Requests_that_arrive_during_a_call_share_the_next_and_get_their_own_replies()
    {
        var first = AskAsync(Lenient);
        var call = await NextCallAsync();
        var later = Enumerable.Range(1, 5).Select(permits => AskAsync(Lenient, permits)).ToList();
        call.Allow();
        await first;

        (await NextCallAsync()).Allow();

        Assert.Equal([1, 2, 3, 4, 5], (await Task.WhenAll(later)).Select(decision => decision.Remaining));
    }

    [Fact]
    public void A_request_that_is_executed_again_does_not_wait_for_its_own_permit_of_the_global_limiter()
    {
        var oneAtATime = PartitionedRateLimiter.Create<string, string>(
            key => RateLimitPartition.GetConcurrencyLimiter(key, _ => new() { PermitLimit = 1 }));
        using var global = new CountOnceLimiter<string>(oneAtATime, disposeAtEnd: (_, _) => { });
        using var ours = _client.CreateLimiter(Lenient, "key");
        using (global.AttemptAcquire("request")) ours.AttemptAcquire().Dispose();

        Assert.True(global.AttemptAcquire("request").IsAcquired);
    }

    [Fact]
    public async Task A_call_without_a_reply_gives_each_waiting_request_its_own_fallback()
    {
        var sent = AskAsync(Lenient);
        await NextCallAsync();
        var queued = AskAsync(Strict);

        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.True(await sent is { IsAllowed: true, Failure.Code: ActorsErrorCode.Unavailable });
        Assert.True(await queued is { IsAllowed: false, Failure.Code: ActorsErrorCode.Unavailable, RetryAfter.TotalSeconds: 1 });
    }

    [Fact]
    public async Task A_flood_that_overflows_the_queue_is_refused_even_by_a_lenient_limit()
    {
        var sent = AskAsync(Lenient);
        var call = await NextCallAsync();
        var queued = Enumerable.Range(0, 10_000).Select(_ => AskAsync(Lenient)).ToList();

        var overflow = await AskAsync(Lenient);
        call.Allow();
        (await NextCallAsync()).Allow();
        await Task.WhenAll([sent, .. queued]);

        Assert.True(overflow is { IsAllowed: false, Failure.Code: ActorsErrorCode.Overloaded });
    }

    [Fact]
    public async Task An_outage_lets_no_request_wait_and_ends_with_an_empty_call()
    {
        var lost = AskAsync(Strict);
        (await NextCallAsync()).Reply.SetException(new IOException());
        Assert.Contains(nameof(IOException), (await lost).Failure!.Detail, StringComparison.Ordinal);
        var probe = await NextCallAsync();
        Assert.Empty(probe.Requests);

        // The clock stands still, and nobody answers.
        Assert.NotNull((await AskAsync(Strict)).Failure);

        probe.Allow();
        var asking = Eventually.HoldsAsync(async () => (await AskAsync(Strict)).IsAllowed);
        (await NextCallAsync()).Allow();
        await asking;
    }

    [Fact]
    public async Task A_limiter_asks_for_whole_seconds_that_are_never_too_few()
    {
        using var limiter = _client.CreateLimiter(Strict, "alice");
        var acquiring = limiter.AcquireAsync(1, Cancel);
        (await NextCallAsync()).Reply.SetResult([new PermitReply(PermitOutcome.Refused, Wait: 1_000_000_001)]);

        using var lease = await acquiring;

        Assert.Equal([new(MetadataName.RetryAfter.Name, TimeSpan.FromSeconds(2))], lease.GetAllMetadata());
    }

    [Fact]
    public async Task A_partitioned_limiter_keeps_no_object_for_a_key()
    {
        var created = 0;
        await using var limiter = PartitionedRateLimiter.Create<string, string>(key => RateLimitPartition.Get(key, _ =>
        {
            created++;
            return _client.GetPartition(Strict, key).Factory(key);
        }));

        await Eventually.HoldsAsync(() => !limiter.AttemptAcquire("alice").IsAcquired && created > 1);
    }

    [Fact]
    public async Task A_chain_with_a_limiter_is_idle_only_after_the_bucket_has_refilled()
    {
        using var own = new FixedWindowRateLimiter(new() { PermitLimit = 10, Window = TimeSpan.FromDays(1) });
        using var ours = _client.CreateLimiter(Strict, "alice");
        using var chain = RateLimiter.CreateChained(own, ours);
        _time.Advance(TimeSpan.FromHours(1));
        var acquiring = chain.AcquireAsync(1, Cancel);
        (await NextCallAsync()).Allow();
        using var lease = await acquiring;
        Assert.Null(chain.IdleDuration);

        _time.Advance(Strict.Period + TimeSpan.FromSeconds(3));

        Assert.Equal(TimeSpan.FromSeconds(3), ours.IdleDuration);
    }

    [Theory]
    [InlineData("api", 0, 60, "'limit' is 0. Use 1 to 1,000,000")]
    [InlineData("api", 1_000_001, 60, "'limit' is 1000001")]
    [InlineData("api", 5, 0, "'period' is 00:00:00. Use 100 ms to 1 day.")]
    [InlineData("api", 5, 86_401, "Use 100 ms to 1 day.")]
    [InlineData("a/b", 5, 60, "Invalid rate limit name")]
    public void An_invalid_limit_says_what_is_allowed(string name, int limit, int seconds, string message)
    {
        var refused = Assert.ThrowsAny<ArgumentException>(() => new RateLimit(name, limit, TimeSpan.FromSeconds(seconds)));

        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
    }

    private Task<RateLimitDecision> AskAsync(RateLimit limit, int permits = 1)
        => _client.AcquireAsync(limit, "alice", permits, Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

    private Task<Call> NextCallAsync() => _calls.Reader.ReadAsync(Cancel).AsTask().WaitAsync(Eventually.DefaultTimeout, Cancel);

    private Task<PermitReply[]> CallAsync(string shard, PermitRequest[] requests, CancellationToken cancellationToken)
    {
        var call = new Call(requests, new(TaskCreationOptions.RunContinuationsAsynchronously));
        _calls.Writer.TryWrite(call);
        return call.Reply.Task.WaitAsync(cancellationToken);
    }

    private sealed record Call(PermitRequest[] Requests, TaskCompletionSource<PermitReply[]> Reply)
    {
        /// <summary>Each reply has the permits of its request as the remaining ones.</summary>
        internal void Allow() => Reply.SetResult([.. Requests.Select(request => new PermitReply(PermitOutcome.Allowed, request.Permits))]);
    }
}
