using Actors.Entities.Counters;
using Actors.Leaders;
using Actors.Storage;
using Actors.Testing.Crashes;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace Actors.Tests.Testing;

/// <summary>What a test sees after <c>CrashSiloAsync</c>.</summary>
[SecondTier]
public sealed class SiloCrashTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_crashed_silo_writes_nothing_so_a_plain_call_to_its_grain_fails()
    {
        await using var cluster = await FaultCluster.StartAsync(2, FaultCluster.NeverVote);
        var (caller, lost) = (cluster.Silos[0], cluster.Silos[1]);
        var grain = await caller.PlaceGrainAsync(lost);
        var database = lost.ServiceProvider.GetRequiredService<IRecordDatabase>();

        await cluster.CrashSiloAsync(lost);
        await ((GatedHost)lost.SiloHost).Ended.WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal(SiloStatus.Active, (await caller.ReadRowAsync(lost)).Status);
        await Assert.ThrowsAnyAsync<Exception>(grain.WhereAsync);
        await Assert.ThrowsAsync<SiloUnavailableException>(() => database.CommitAsync([]));
        Assert.Equal([caller], cluster.Silos);
    }

    [Fact]
    public async Task The_others_vote_it_dead_and_calls_succeed_but_its_lock_and_its_role_stay_taken()
    {
        await using var cluster = await FaultCluster.StartAsync(3, builder => builder.ConfigureSilo((options, silo) => silo.Services
            .Configure<ActorsClientOptions>(client => client.SessionTtl = TimeSpan.FromMinutes(5))
            .AddLeaderService<Idle>("billing", leader =>
            {
                leader.Candidate = options.SiloName;
                leader.Campaign = new CampaignOptions { Ttl = TimeSpan.FromMinutes(5) };
            })));
        var actors = cluster.Client.GetActorsClient();
        var role = await Eventually.ReadAsync(() => actors.Leaders.DescribeAsync("billing", Cancel), role => role.Leader is not null);
        var lost = cluster.Silos.Single(silo => silo.Name == role.Leader);
        await lost.Client().Locks.AcquireAsync("report", cancellationToken: Cancel);
        await AddToAllAsync(actors);

        await cluster.CrashSiloAsync(lost);

        Assert.All(await AddToAllAsync(actors), count => Assert.Equal(2, count));
        await cluster.SettleAsync(Eventually.DefaultTimeout, Cancel);
        await ((GatedHost)lost.SiloHost).Ended.WaitAsync(Eventually.DefaultTimeout, Cancel);
        var row = await cluster.Silos[0].ReadRowAsync(lost);
        Assert.Equal(SiloStatus.Dead, row.Status);
        Assert.DoesNotContain(row.SuspectTimes!, vote => vote.Item1.Equals(lost.SiloAddress));
        Assert.Null(await actors.Locks.TryAcquireAsync("report", cancellationToken: Cancel));
        Assert.Equal(lost.Name, (await actors.Leaders.DescribeAsync("billing", Cancel)).Leader);
    }

    [Fact]
    public async Task The_only_silo_can_crash_twice_and_a_new_one_has_its_data_and_its_role()
    {
        await using var cluster = await FaultCluster.StartAsync(1, builder => builder.ConfigureSilo((_, silo) => silo.Services
            .AddLeaderService<Idle>("billing", leader => leader.Campaign = new CampaignOptions { Ttl = TimeSpan.FromSeconds(5) })));
        var (actors, lost) = (cluster.Client.GetActorsClient(), cluster.Silos[0]);
        var role = await Eventually.ReadAsync(() => actors.Leaders.DescribeAsync("billing", Cancel), role => role.Leader is not null);
        await AddToAllAsync(actors);

        await cluster.CrashSiloAsync(lost);
        await cluster.CrashSiloAsync(lost);

        Assert.Contains("has crashed", Assert.Throws<InvalidOperationException>(() => cluster.FreezeSilo(lost)).Message);
        await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.SettleAsync(cancellationToken: Cancel));
        await cluster.StartAdditionalSiloAsync().WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.All(await AddToAllAsync(actors), count => Assert.Equal(2, count));
        await Eventually.ReadAsync(() => actors.Leaders.DescribeAsync("billing", Cancel), next => next.Term > role.Term);
    }

    [Fact]
    public async Task A_silo_that_cannot_be_crashed_is_refused_with_the_reason()
    {
        var plain = new InProcessTestClusterBuilder(1) { Options = { ConfigureFileLogging = false } };
        await using var without = plain.ConfigureSilo((_, silo) => silo.AddActors(actors => actors.UseMemory())).Build();
        await without.DeployAsync(Cancel);
        await using var cluster = await FaultCluster.StartAsync(1);
        var silo = cluster.Silos[0];

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => without.CrashSiloAsync(without.Silos[0]));
        Assert.Contains("Call AddActors on the InProcessTestClusterBuilder", refusal.Message);
        await Assert.ThrowsAsync<ArgumentException>(() => without.CrashSiloAsync(silo));
        await cluster.StopSiloAsync(silo, Cancel);
        Assert.Contains("was stopped", Assert.Throws<ArgumentException>(() => cluster.FreezeSilo(silo)).Message);
    }

    internal static Task<long[]> AddToAllAsync(ActorsClient actors) => Task.WhenAll(Enumerable.Range(0, 20).Select(async id =>
        (await actors.Entities.Get<Counter>($"{id}").ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel)).Value));

    internal sealed class Idle : ILeaderService
    {
        public Task RunAsync(LeaderContext context, CancellationToken stopping) => Task.Delay(Timeout.Infinite, stopping);
    }
}
