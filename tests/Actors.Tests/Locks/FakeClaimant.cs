using System.Collections.Concurrent;
using Actors.Leases;
using Actors.Records;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace Actors.Tests.Locks;

/// <summary>A claim, with what its claimant has heard and will answer.</summary>
internal sealed class FakeClaimant
{
    internal const string Kind = "fake-claimant/order";

    private static readonly ConcurrentDictionary<string, FakeClaimant> All = [];

    private readonly Func<ActorsTestHost> _host;
    private int _notifications;

    internal FakeClaimant(Func<ActorsTestHost> host, string name, int? permits = null, string key = "o-1")
    {
        _host = host;
        var now = host().Services.GetRequiredService<TimeProvider>().GetUtcNow();
        Claim = new LockClaim(name, Guid.NewGuid().ToString("N"), Kind, key, now, permits);
        All[Claim.Id] = this;
    }

    internal LockClaim Claim { get; init; }

    internal int Notifications => Volatile.Read(ref _notifications);

    internal bool IsWithdrawn { get; private set; }

    internal bool IsUnreachable { get; set; }

    internal Func<string, Task> OnLose { get; set; } = _ => Task.CompletedTask;

    internal IClaimedLockGrain Lock => _host().Grains.GetRecordGrain<IClaimedLockGrain>(GrainTypes.Lock, Claim.Lock);

    internal static FakeClaimant Of(string claimId) => All[claimId];

    internal Task<ClaimReply> SendAsync() => Lock.ClaimAsync(Claim, TestContext.Current.CancellationToken);

    internal async Task<FakeClaimant> WaitAsync()
    {
        Assert.IsType<ClaimReply.Waiting>(await SendAsync());
        return this;
    }

    /// <summary>Sends the claim, which must be granted, and returns its token.</summary>
    internal async Task<long> HoldAsync() => Assert.IsType<ClaimReply.Granted>(await SendAsync()).FencingToken;

    /// <summary>Sleeps until the lock notifies it, as a saga does.</summary>
    internal async Task<long> WakeAsync(int notifications = 1)
    {
        await Eventually.HoldsAsync(() => Notifications >= notifications);
        return await HoldAsync();
    }

    internal Task WithdrawAsync()
    {
        IsWithdrawn = true;
        return Lock.WithdrawAsync(Claim, CancellationToken.None);
    }

    internal bool Notify()
    {
        if (IsUnreachable) throw new TimeoutException("The claimant is unreachable.");
        Interlocked.Increment(ref _notifications);
        return !IsWithdrawn;
    }
}

[Reentrant, GrainType("fake-claimant")]
internal sealed class FakeClaimantGrain : Grain, IClaimantGrain
{
    public Task<bool> NotifyAsync(string claimId, CancellationToken cancellationToken)
        => Task.FromResult(FakeClaimant.Of(claimId).Notify());

    public async Task<Refusal?> LoseAsync(string claimId, string reason, CancellationToken cancellationToken)
    {
        await FakeClaimant.Of(claimId).OnLose(reason);
        return null;
    }
}
