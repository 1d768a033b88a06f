using Actors;
using Actors.Entities;
using Actors.Sagas;
using Actors.Testing;
using Orleans.TestingHost;
using Xunit;

namespace Bank.Tests;

public sealed class TransferTests
{
    [Fact]
    public async Task A_transfer_moves_money()
    {
        await using var host = await ActorsTestHost.StartAsync(Configure);
        await OpenAsync(host.Client, "alice", 100);
        await OpenAsync(host.Client, "bob", 0);

        var transfer = await host.Client.Sagas.StartAsync("t-1", new TransferInput("alice", "bob", 30));
        await transfer.ResultAsync();

        Assert.Equal(70, await BalanceAsync(host.Client, "alice"));
        Assert.Equal(30, await BalanceAsync(host.Client, "bob"));
    }

    [Fact]
    public async Task A_transfer_to_nobody_is_undone()
    {
        await using var host = await ActorsTestHost.StartAsync(Configure);
        await OpenAsync(host.Client, "alice", 100);

        var transfer = await host.Client.Sagas.StartAsync("t-1", new TransferInput("alice", "nobody", 30));
        await Assert.ThrowsAsync<SagaFailedException>(() => transfer.ResultAsync());

        Assert.Equal(100, await BalanceAsync(host.Client, "alice"));
    }

    // The lab repeats the test with a crash, a lost reply or a late call at each point of the saga.
    [Fact]
    public async Task No_fault_loses_money()
    {
        await using var lab = await SagaLab.StartAsync(Configure);
        var runs = await lab.VerifyAsync(async run =>
        {
            await OpenAsync(run.Client, "alice", 100);
            await OpenAsync(run.Client, "bob", 0);

            var transfer = await run.ExecuteAsync<Transfer>(new TransferInput("alice", "bob", 30));

            var moved = transfer.Status == SagaStatus.Completed ? 30 : 0;
            Assert.Equal(100 - moved, await BalanceAsync(run.Client, "alice"));
            Assert.Equal(moved, await BalanceAsync(run.Client, "bob"));
        });

        Assert.Equal(SagaStatus.Completed, runs[0].Saga.Status);
    }

    [Fact]
    public async Task A_transfer_survives_the_loss_of_a_silo()
    {
        var builder = new InProcessTestClusterBuilder(3);
        builder.AddActors(Configure);
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var actors = cluster.Client.GetActorsClient();
        await OpenAsync(actors, "alice", 100);
        await OpenAsync(actors, "bob", 0);

        var transfer = await actors.Sagas.StartAsync("t-1", new TransferInput("alice", "bob", 30));
        await cluster.CrashSiloAsync(cluster.Silos[1]);
        await transfer.ResultAsync();

        Assert.Equal(30, await BalanceAsync(actors, "bob"));
    }

    private static void Configure(ActorsBuilder actors) => actors.AddEntity<Account>().AddSaga<Transfer>();

    private static async Task OpenAsync(ActorsClient actors, string id, decimal balance)
    {
        var account = actors.Entities.Get<Account>(id);
        await account.ExecuteAsync(new Open(id));
        if (balance > 0) await account.ExecuteAsync(new Deposit(balance));
    }

    private static async Task<decimal?> BalanceAsync(ActorsClient actors, string id)
        => (await actors.Entities.Get<Account>(id).DescribeAsync())?.State.Balance;
}
