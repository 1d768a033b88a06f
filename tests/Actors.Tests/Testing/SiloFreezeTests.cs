using Actors.Leaders;
using Actors.Storage;
using Actors.Testing.Crashes;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace Actors.Tests.Testing;

/// <summary>What a test sees during and after <c>FreezeSilo</c>.</summary>
[SecondTier]
public sealed class SiloFreezeTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_plain_call_hangs_during_a_freeze_and_a_silo_that_was_not_declared_dead_goes_on()
    {
        await using var cluster = await FaultCluster.StartAsync(2, FaultCluster.NeverVote);
        var (caller, frozen) = (cluster.Silos[0], cluster.Silos[1]);
        var (grain, own) = (await caller.PlaceGrainAsync(frozen), await frozen.PlaceGrainAsync(frozen));
        Task<SiloAddress> local;

        await using (cluster.FreezeSilo(frozen))
        {
            local = own.WhereAsync();
            Assert.Contains("frozen already", Assert.Throws<InvalidOperationException>(() => cluster.FreezeSilo(frozen)).Message);
            await Assert.ThrowsAsync<TimeoutException>(grain.WhereAsync);
            Assert.False(local.IsCompleted);
        }

        Assert.Equal(frozen.SiloAddress, await local);
        Assert.Equal(frozen.SiloAddress, await grain.WhereAsync());
        Assert.Equal(2, cluster.Silos.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Calls_succeed_during_a_freeze_and_the_late_write_of_the_thawed_silo_is_fenced(bool isDirectoryDistributed)
    {
        await using var cluster = await FaultCluster.StartAsync(3, builder =>
        {
            builder.Options.UseDistributedGrainDirectory = isDirectoryDistributed;
            builder.ConfigureSilo((_, silo) => silo.Configure<Orleans.Configuration.GrainDirectoryOptions>(
                directory => directory.RangeLeaseDuration = TimeSpan.Zero));
        });
        var (actors, frozen) = (cluster.Client.GetActorsClient(), cluster.Silos[0]);
        await SiloCrashTests.AddToAllAsync(actors);
        var database = frozen.ServiceProvider.GetRequiredService<IRecordDatabase>();
        var write = await LateWriteAsync(database);
        Task<IReadOnlyList<WriteResult>> late;

        await using (cluster.FreezeSilo(frozen))
        {
            late = database.CommitAsync([write]);
            Assert.All(await SiloCrashTests.AddToAllAsync(actors), count => Assert.Equal(2, count));
            await cluster.SettleAsync(Eventually.DefaultTimeout, Cancel);
            Assert.False(late.IsCompleted);
        }

        // The silo can end before it hears the store's reply.
        await ((Task)late.WaitAsync(Eventually.DefaultTimeout, Cancel)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.True(late.IsFaulted ? late.Exception.InnerException is SiloUnavailableException : (await late)[0] == WriteResult.Conflict);
        Assert.All(await SiloCrashTests.AddToAllAsync(actors), count => Assert.Equal(3, count));
        Assert.DoesNotContain(frozen, cluster.Silos);
        await ((GatedHost)frozen.SiloHost).Ended.WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    [Fact]
    public async Task A_leader_that_stays_frozen_gets_a_successor()
    {
        await using var cluster = await FaultCluster.StartAsync(2, builder => builder.ConfigureSilo((options, silo) => silo.Services
            .AddLeaderService<SiloCrashTests.Idle>("billing", leader =>
            {
                leader.Candidate = options.SiloName;
                leader.Campaign = new CampaignOptions { Ttl = TimeSpan.FromSeconds(5) };
            })));
        var leaders = cluster.Client.GetActorsClient().Leaders;
        var before = await Eventually.ReadAsync(() => leaders.DescribeAsync("billing", Cancel), role => role.Leader is not null);

        _ = cluster.FreezeSilo(cluster.Silos.Single(silo => silo.Name == before.Leader));

        var after = await Eventually.ReadAsync(
            () => leaders.DescribeAsync("billing", Cancel), role => role.Leader is not null && role.Leader != before.Leader);
        Assert.True(after.Term > before.Term);
    }

    [Fact]
    public async Task What_a_thaw_lets_go_passes_although_the_silo_ends_at_once()
    {
        var gate = new SiloGate();
        gate.TryFreeze();
        var held = gate.TryPassAsync();

        gate.Thaw();
        gate.Crash();

        Assert.True(await held);
        Assert.False(await gate.TryPassAsync());
    }

    [Fact]
    public async Task A_silo_that_runs_cannot_be_declared_dead()
    {
        await using var cluster = await FaultCluster.StartAsync(2);
        var table = cluster.Silos[0].ServiceProvider.GetRequiredService<IMembershipTable>();
        var read = await table.ReadAllAsync(Cancel);
        var (entry, etag) = read.TryGet(cluster.Silos[1].SiloAddress)!;

        entry.Status = SiloStatus.Dead;
        await table.UpdateRowAsync(entry, etag, read.Version.Next(), Cancel);

        Assert.Equal(SiloStatus.Active, (await cluster.Silos[0].ReadRowAsync(cluster.Silos[1])).Status);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(2, 1)]
    [InlineData(3, 2)]
    public async Task A_cluster_can_be_disposed_while_a_silo_is_frozen(short silos, int index)
    {
        var cluster = await FaultCluster.StartAsync(silos);
        await SiloCrashTests.AddToAllAsync(cluster.Client.GetActorsClient());
        foreach (var silo in cluster.Silos) await silo.Client().Locks.AcquireAsync(silo.Name, cancellationToken: Cancel);
        var frozen = cluster.Silos[index];
        var freeze = cluster.FreezeSilo(frozen);

        await cluster.DisposeAsync().AsTask().WaitAsync(Eventually.DefaultTimeout, Cancel);

        await freeze.DisposeAsync();
        await ((GatedHost)frozen.SiloHost).Ended.WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    [Fact]
    public async Task The_last_silo_that_runs_does_not_wait_for_a_frozen_one_when_it_stops()
    {
        await using var cluster = await FaultCluster.StartAsync(2, FaultCluster.NeverVote);
        var (last, frozen) = (cluster.Silos[0], cluster.Silos[1]);

        await using (cluster.FreezeSilo(frozen))
        {
            await cluster.StopSiloAsync(last, Cancel);
        }

        Assert.Empty(cluster.Silos);
    }

    [Fact]
    public async Task A_frozen_leader_that_fails_fast_ends_its_silo_and_not_the_test()
    {
        var release = new TaskCompletionSource();
        await using var cluster = await FaultCluster.StartAsync(1, builder => builder.ConfigureSilo((_, silo) => silo.Services
            .AddSingleton(new Stubborn(release.Task))
            .AddLeaderService<Stubborn>("billing", leader =>
            {
                leader.Campaign = new CampaignOptions { Ttl = TimeSpan.FromSeconds(5) };
                leader.OnOverrun = OverrunAction.FailFast;
            })));
        var frozen = cluster.Silos[0];
        await frozen.ServiceProvider.GetRequiredService<Stubborn>().Began.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        await using (cluster.FreezeSilo(frozen))
        {
            await ((GatedHost)frozen.SiloHost).Gate.Crashed.WaitAsync(Eventually.DefaultTimeout, Cancel);
        }

        Assert.Empty(cluster.Silos);
        release.SetResult();
        await ((GatedHost)frozen.SiloHost).Ended.WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    /// <summary>Returns a write that is based on the present version of a counter.</summary>
    private static async Task<RecordWrite> LateWriteAsync(IRecordDatabase database)
    {
        var key = RecordKey.Create("entity/counter", "0");
        var row = (await database.ReadAsync([key], Cancel))[0].Record!;
        return new RecordWrite { Key = key, Action = WriteAction.Update, ExpectedVersion = row.Version, State = row.State };
    }

    /// <summary>Ignores its token.</summary>
    private sealed class Stubborn(Task release) : ILeaderService
    {
        internal TaskCompletionSource Began { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task RunAsync(LeaderContext context, CancellationToken stopping)
        {
            Began.TrySetResult();
            return release;
        }
    }
}
