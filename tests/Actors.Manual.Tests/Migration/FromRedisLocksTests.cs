using Actors.Locks;
using Actors.Testing;
using DistributedLock.Actors;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Migration;

/// <summary>The examples of "From Redis locks" in docs/migration.md. Those that need Redis are in Actors.Tests/DistributedLock.</summary>
[SecondTier]
public sealed class FromRedisLocksTests
{
    [Fact]
    public async Task Each_kind_of_lock_has_names_of_its_own()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: builder =>
        {
            builder.Services.AddActorsDistributedLocks();
        });
        var provider = host.Services.GetRequiredService<ActorsDistributedSynchronizationProvider>();

        await using var report = await provider.CreateLock("report").AcquireAsync();
        await using var prices = await provider.CreateReaderWriterLock("prices").AcquireReadLockAsync();
        await using var export = await provider.CreateSemaphore("exports", maxCount: 3).AcquireAsync();

        var held = await host.Client.Locks.ListAsync(new ListLocks());
        Assert.Equal(["%rw:prices", "%sem:exports", "report"], held.Items.Select(one => one.Name));
    }
}
