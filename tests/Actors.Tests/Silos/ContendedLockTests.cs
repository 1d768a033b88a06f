using Actors.Locks;
using Actors.Records;
using Actors.Tests.Support;

namespace Actors.Tests.Silos;

/// <summary>The queues of locks are in the memory of different silos.</summary>
[SecondTier]
public sealed class ContendedLockTests
{
    [Fact]
    public async Task Every_silo_lists_the_queues_of_all_silos()
    {
        await using var cluster = await SiloCluster.StartAsync(2);
        string[] names = [.. cluster.Silos.Select((_, i) => $"lock-{i}")];
        foreach (var (silo, name) in cluster.Silos.Zip(names))
        {
            // The lock is activated on the silo that receives its first call.
            var grain = cluster.GrainsOf(silo).GetRecordGrain<ILockGrain>(GrainTypes.Lock, name);
            await grain.AcquireAsync(new AcquireLock { RequestId = "holder", Owner = "holder" }, Cancel);
            _ = grain.AcquireAsync(new AcquireLock { RequestId = "waiter", Owner = "waiter", Wait = TimeSpan.FromSeconds(5) }, Cancel);
            await WaitAsync(grain);
        }

        foreach (var silo in cluster.Silos)
        {
            var index = cluster.GrainsOf(silo).GetGrain<ILockIndexGrain>("0");
            var contended = await index.ListAsync(new ListLocks { State = LockFilter.Contended }, Cancel);
            Assert.Equal(names, contended.Items.Select(one => one.Name));
            var all = await index.ListAsync(new ListLocks(), Cancel);
            Assert.Equal([1, 1], all.Items.Select(one => one.Waiting));
        }
    }

    private static async Task WaitAsync(ILockGrain grain)
    {
        await Eventually.HoldsAsync(async () => (await grain.DescribeAsync(new DescribeLock(), Cancel)).Waiting > 0);
    }
}
