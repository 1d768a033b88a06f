using Actors.Entities;
using Actors.Testing;

namespace Actors.Manual.Tests.Entities;

/// <summary>The examples of docs/reads.md.</summary>
[SecondTier]
public sealed class ReadTests
{
    [Fact]
    public async Task Readers_choose_how_current_the_result_is()
    {
        await using var host = await ActorsTestHost.StartAsync(builder => builder.AddEntity<Wallet>());
        var actors = host.Client;

        var wallet = actors.Entities.Get<Wallet>("ada");
        var deposit = await wallet.ExecuteVersionedAsync(new Deposit(500));

        // Linearizable: asks the entity and the database.
        var current = await wallet.DescribeAsync();

        // Contains the deposit, in any process. Pass on the result's version, and no later read goes back.
        var own = await wallet.ReadAsync(new ReadOptions { MinVersion = deposit.Version });

        // At most 5 seconds old.
        var recent = await wallet.ReadAsync(new ReadOptions { MaxAge = TimeSpan.FromSeconds(5) });

        Assert.All([current, own, recent], result => Assert.Equal(500, result!.State.Cents));
    }

    [Fact]
    public async Task A_batch_has_an_outcome_for_each_item()
    {
        await using var host = await ActorsTestHost.StartAsync(builder => builder.AddEntity<Wallet>());
        var actors = host.Client;
        var (failures, balances) = (new List<string>(), new List<long>());

        var outcomes = await actors.Entities.ExecuteManyAsync(
        [
            BatchCommand.For("ada", new Deposit(500), new ExecuteOptions { RequestId = "bonus-2026" }),
            BatchCommand.For("ada", new Pay("bakery", 200)),
            BatchCommand.For("bob", new Pay("bakery", 200)),
        ]);
        foreach (var outcome in outcomes)
        {
            if (outcome.Error is { } error) failures.Add(error.Message);
            else balances.Add(outcome.Value.As<long>().Reply);
        }

        string[] owners = ["ada", "eve"];
        var wallets = await actors.Entities.ReadManyAsync(owners.Select(owner => BatchRead.For<Wallet>(owner)));

        // Value throws the item's error, and is null if the entity does not exist.
        var total = wallets.Sum(wallet => wallet.Value?.As<WalletState>().State.Cents ?? 0);

        Assert.Equal([500, 300], balances);
        Assert.Equal(["Wallet bob has only 0 cents."], failures);
        Assert.Equal(300, total);
    }
}
