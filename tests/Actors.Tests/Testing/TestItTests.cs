using Actors.Testing;
using Bank;
using Orleans.TestingHost;

#pragma warning disable xUnit1051 // Examples for readers, who can do without the cancellation of tests.

namespace Actors.Tests.Testing;

/// <summary>The examples of docs/testing.md.</summary>
[SecondTier]
public sealed class TestItTests
{
    [Fact]
    public void An_account_cannot_be_overdrawn()
    {
        var account = new Account { Context = new("alice", new AccountState { Balance = 10 }) };

        Assert.Equal("insufficient-funds", account.Handle(new Withdraw(11)).Refusal?.Code);
        Assert.Equal(new AccountState { Balance = 7 }, account.Handle(new Withdraw(3)).State);
    }

    [Fact]
    public async Task A_transfer_moves_money()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Account>().AddSaga<Transfer>());
        await host.Client.Entities.Get<Account>("alice").ExecuteAsync(new Open("Alice"));
        await host.Client.Entities.Get<Account>("bob").ExecuteAsync(new Open("Bob"));
        await host.Client.Entities.Get<Account>("alice").ExecuteAsync(new Deposit(100));

        var transfer = await host.Client.Sagas.StartAsync("t-1", new TransferInput("alice", "bob", 30));
        await transfer.ResultAsync();

        var bob = await host.Client.Entities.Get<Account>("bob").DescribeAsync();
        Assert.Equal(30, bob?.State.Balance);
    }

    [Fact]
    public async Task The_lock_of_a_crashed_process_expires()
    {
        await using var host = await ActorsTestHost.StartAsync();
        await using var held = await host.Client.Locks.AcquireAsync("report");

        await host.RestartAsync(crash: true);
        Assert.Null(await host.Client.Locks.TryAcquireAsync("report"));

        await host.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.NotNull(await host.Client.Locks.TryAcquireAsync("report"));
    }

    [Fact]
    public async Task A_deposit_is_made_once_even_if_the_reply_is_lost()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Account>());
        var alice = host.Client.Entities.Get<Account>("alice");
        await alice.ExecuteAsync(new Open("Alice"));

        host.LoseReply("alice");
        var account = await alice.ExecuteAsync(new Deposit(100));

        Assert.Equal(100, account.Balance);
    }

    [Fact]
    public async Task A_deposit_is_made_even_if_its_first_commit_is_lost()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Account>());
        var alice = host.Client.Entities.Get<Account>("alice");
        await alice.ExecuteAsync(new Open("Alice"));

        host.LoseChange("alice");
        var account = await alice.ExecuteAsync(new Deposit(100));

        Assert.Equal(100, account.Balance);
    }

    [Fact]
    public async Task An_account_survives_the_loss_of_a_silo()
    {
        var builder = new InProcessTestClusterBuilder(3);
        builder.AddActors(actors => actors.AddEntity<Account>());
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var alice = cluster.Client.GetActorsClient().Entities.Get<Account>("alice");
        await alice.ExecuteAsync(new Open("Alice"));

        await cluster.CrashSiloAsync(cluster.Silos[0]);

        Assert.Equal("Alice", (await alice.DescribeAsync())?.State.Owner);
    }

    [Fact]
    [SecondTier]
    public async Task An_account_survives_a_frozen_silo()
    {
        await using var cluster = new InProcessTestClusterBuilder(3).AddActors(actors => actors.AddEntity<Account>()).Build();
        await cluster.DeployAsync();
        var alice = cluster.Client.GetActorsClient().Entities.Get<Account>("alice");
        await alice.ExecuteAsync(new Open("Alice"));

        await using (cluster.FreezeSilo(cluster.Silos[1]))
        {
            await alice.ExecuteAsync(new Deposit(100));
        }

        Assert.Equal(100, (await alice.DescribeAsync())?.State.Balance);
    }
}
