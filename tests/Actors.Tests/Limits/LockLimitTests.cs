using Actors.Locks;
using Actors.Records;
using Actors.Testing;
using Actors.Tests.Support;
using Orleans.Configuration;

namespace Actors.Tests.Limits;

/// <summary>The limits of the manual that take a thousand callers to reach.</summary>
[SecondTier]
public sealed class LockLimitTests(LockLimitTests.Node node) : IClassFixture<LockLimitTests.Node>
{
    private const int Limit = 1000;

    [Theory]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Shared)]
    public async Task A_lock_has_1000_holders_with_300_bytes_of_their_own(LockMode mode)
    {
        var grain = node.Host.Grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, $"holders-{mode}");
        var request = new AcquireLock
        {
            RequestId = "",
            Owner = new string('a', 300),
            Mode = mode,
            Permits = mode == LockMode.Semaphore ? Limit : null,
            Ttl = TimeSpan.FromHours(1),
        };
        List<LockReply> replies = [];

        foreach (var chunk in Enumerable.Range(0, Limit + 1).Chunk(100))
        {
            var asking = chunk.Select(_ => grain.AcquireAsync(request with { RequestId = $"{Guid.NewGuid()}" }, Cancel));
            replies.AddRange(await Task.WhenAll(asking));
        }

        Assert.Equal(Limit, replies.OfType<LockReply.Granted>().Count());
    }

    [Fact]
    public async Task A_lock_has_1000_waiters()
    {
        var locks = node.Host.Client.Locks;
        await locks.AcquireLeaseAsync("waiters", RequestOf("holder"), TimeSpan.Zero, Cancel);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var waiters = Enumerable.Range(0, Limit).Select(number => WaitAsync($"waiter-{number}")).ToList();

        await Eventually.HoldsAsync(async () => (await locks.DescribeAsync("waiters", cancellationToken: Cancel)).Waiting == Limit);

        Assert.Equal(ActorsErrorCode.TooManyWaiters, (await Assert.ThrowsAnyAsync<ActorsException>(() => WaitAsync("late"))).Code);
        await waiting.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waiters));

        Task WaitAsync(string owner) => locks.AcquireLeaseAsync("waiters", RequestOf(owner), TimeSpan.FromMinutes(5), waiting.Token);
    }

    private static AcquireLock RequestOf(string owner) => new() { RequestId = owner, Owner = owner, Ttl = TimeSpan.FromHours(1) };

    public sealed class Node : SharedHost
    {
        // The last call waits for all others, which on a busy machine takes longer than the usual timeout.
        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
            silo: silo => silo.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = Eventually.DefaultTimeout));
    }
}
