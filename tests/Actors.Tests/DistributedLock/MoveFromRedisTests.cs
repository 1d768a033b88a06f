using Actors.Tests.Support;
using DistributedLock.Actors;
using Medallion.Threading;
using Medallion.Threading.Redis;
using StackExchange.Redis;

namespace Actors.Tests.DistributedLock;

/// <summary>Examples of "From Redis locks" in docs/migration.md.</summary>
[SecondTier]
public sealed class MoveFromRedisTests(DistributedLockNode node) : IClassFixture<DistributedLockNode>
{
    private int _working;

    /// <summary>Two releases run side by side at a time: first those that use Redis and both, then those that use both and Actors.</summary>
    [Fact]
    public async Task Two_releases_never_work_at_the_same_time()
    {
        await using var server = await RedisServer.TryStartAsync(TestContext.Current.CancellationToken);
        if (server is null) Assert.Skip(ServerBinaries.RedisMissing);
        await using var connection = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
        var redis = new RedisDistributedSynchronizationProvider(connection.GetDatabase());
        var locks = node.Get<IDistributedLockProvider>();
        await Task.WhenAll(RepeatAsync(stopping => WorkBeforeAsync(redis, stopping)), RepeatAsync(stopping => WorkBetweenAsync(redis, locks, stopping)));
        await Task.WhenAll(RepeatAsync(stopping => WorkBetweenAsync(redis, locks, stopping)), RepeatAsync(stopping => WorkAsync(locks, stopping)));
    }

    private async Task WorkBeforeAsync(RedisDistributedSynchronizationProvider redis, CancellationToken stopping)
    {
        await using var held = await redis.AcquireLockAsync("report", cancellationToken: stopping);
        await WriteReportAsync(held.HandleLostToken);
    }

    private async Task WorkBetweenAsync(
        RedisDistributedSynchronizationProvider redis, IDistributedLockProvider locks, CancellationToken stopping)
    {
        await using var old = await redis.AcquireLockAsync("report", cancellationToken: stopping);
        await using var held = await locks.AcquireLockAsync("report", cancellationToken: stopping);
        using var lost = CancellationTokenSource.CreateLinkedTokenSource(old.HandleLostToken, held.HandleLostToken);
        await WriteReportAsync(lost.Token);
    }

    private async Task WorkAsync(IDistributedLockProvider locks, CancellationToken stopping)
    {
        await using var held = await locks.AcquireLockAsync("report", cancellationToken: stopping);
        var token = ((ActorsDistributedLockHandle)held).FencingToken;
        await WriteReportAsync(held.HandleLostToken, token);
    }

    private async Task WriteReportAsync(CancellationToken lost, long token = 1)
    {
        Assert.InRange(token, 1, long.MaxValue);
        Assert.Equal(1, Interlocked.Increment(ref _working));
        await Task.Delay(TimeSpan.FromMilliseconds(5), lost);
        Interlocked.Decrement(ref _working);
    }

    private static async Task RepeatAsync(Func<CancellationToken, Task> work)
    {
        for (var i = 0; i < 20; i++) await work(TestContext.Current.CancellationToken);
    }
}
