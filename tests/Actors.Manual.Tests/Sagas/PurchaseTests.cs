using Actors.Manual.Tests.Entities;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas;

/// <summary>The saga of docs/saga-failures.md, and what the page says about its retries.</summary>
[SecondTier]
public sealed class PurchaseTests
{
    [Fact]
    public async Task A_registered_saga_completes()
    {
        await using var server = await ExampleServer.StartAsync(builder =>
        {
            builder.AddActorsServer(actors => actors.AddEntity<Wallet>().AddSaga<Purchase>());
            builder.Services.AddScoped<IWarehouse, Warehouse>();
        });
        var actors = server.Client;
        await DepositAsync(actors);
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        var cancellationToken = deadline.Token;

        var input = new PurchaseInput("ada", "grocer", "apple", 300);
        SagaHandle saga = await actors.Sagas.StartAsync("p-1", input, tags: ["web"]);
        SagaDescription completed = await saga.ResultAsync(cancellationToken);

        Assert.Equal(SagaStatus.Completed, completed.Status);
        Assert.Equal(300, await BalanceAsync(actors, "grocer"));
    }

    [Fact]
    public async Task A_refusal_of_the_pivot_undoes_the_charge()
    {
        await using var host = await StartAsync();
        await DepositAsync(host.Client);
        var saga = await BuyAsync(host, "kiwi");

        var failed = await Assert.ThrowsAsync<SagaFailedException>(() => saga.ResultAsync().WaitAsync(Eventually.DefaultTimeout));

        Assert.Equal("out-of-stock", failed.Saga.Error?.Code);
        Assert.Equal(500, await BalanceAsync(host.Client, "ada"));
    }

    [Fact]
    public async Task A_refusal_with_a_retried_code_is_retried()
    {
        await using var host = await StartAsync();
        var saga = await BuyAsync(host, "apple");
        await WaitForDelayAsync(saga);

        await DepositAsync(host.Client);
        await host.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(SagaStatus.Completed, (await saga.WaitAsync(Eventually.DefaultTimeout)).Status);
    }

    [Fact]
    public async Task A_saga_compensates_when_its_attempts_are_used_up()
    {
        await using var host = await StartAsync();
        var saga = await BuyAsync(host, "apple");

        // The clock must jump during a delay, because an attempt in flight would time out.
        for (var attempts = 1; attempts < 5; attempts++)
        {
            await Eventually.ReadAsync(() => saga.DescribeAsync(), current => current.Attempts == attempts);
            await host.AdvanceAsync(TimeSpan.FromMinutes(10));
        }

        Assert.Equal(SagaStatus.Compensated, (await saga.WaitAsync(Eventually.DefaultTimeout)).Status);
        Assert.Equal(5, (await saga.HistoryAsync()).Count(entry => entry.Code == "insufficient-funds" && entry.Op == "do"));
    }

    [Fact]
    public async Task A_refusal_with_another_code_is_not_retried()
    {
        await using var host = await StartAsync();
        var saga = await host.Client.Sagas.StartAsync("p-1", new PurchaseInput("ada", "grocer", "apple", Cents: 0));

        var ended = await saga.WaitAsync(Eventually.DefaultTimeout);

        Assert.Equal((SagaStatus.Compensated, "invalid-amount"), (ended.Status, ended.Error?.Code));
    }

    [Fact]
    public async Task An_operator_ends_a_delay()
    {
        await using var host = await StartAsync();
        var saga = await BuyAsync(host, "apple");
        await WaitForDelayAsync(saga);
        await DepositAsync(host.Client);

        await saga.RetryAsync("The wallet is funded.");

        Assert.Equal(SagaStatus.Completed, (await saga.WaitAsync(Eventually.DefaultTimeout)).Status);
    }

    [Fact]
    public async Task A_saga_is_found_and_described()
    {
        await using var host = await StartAsync();
        var actors = host.Client;
        await DepositAsync(actors);
        await (await BuyAsync(host, "apple")).WaitAsync(Eventually.DefaultTimeout);

        var saga = actors.Sagas.Get<Purchase>("p-1");                   // Or Get("purchase", "p-1"), without the class.
        var current = await saga.DescribeAsync();                       // Status, Step, Error and Result.
        var later = await saga.WaitAsync(TimeSpan.FromSeconds(10));     // The same, at the saga's end or after this time.
        var history = await saga.HistoryAsync();                        // Steps, undos, signals and actions.
        var plan = await saga.PlanAsync();                              // The steps, and the progress of each.

        var filter = new ListSagas { Definition = "purchase", Statuses = [SagaStatus.Completed, SagaStatus.Stuck] };
        var page = await actors.Sagas.ListAsync(filter);
        var total = await actors.Sagas.CountAsync(filter);
        var byStatus = await actors.Sagas.CountByStatusAsync(filter);
        var definitions = await actors.Sagas.ListDefinitionsAsync();

        Assert.Equal([SagaStatus.Completed, SagaStatus.Completed], [current.Status, later.Status]);
        Assert.Equal(plan.Steps.Select(step => step.Name), history.Where(entry => entry.Op == "do").Select(entry => entry.Step));
        Assert.Equal([1, 1, 1], [page.Items.Length, total, byStatus.Sum(status => status.Count)]);
        Assert.Equal("purchase", Assert.Single(definitions).Plan.Definition);
    }

    private static Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
        actors => actors.AddEntity<Wallet>().AddSaga<Purchase>(),
        silo => silo.Services.AddScoped<IWarehouse, Warehouse>());

    private static Task<SagaHandle> BuyAsync(ActorsTestHost host, string sku)
        => host.Client.Sagas.StartAsync("p-1", new PurchaseInput("ada", "grocer", sku, 300));

    private static Task<long> DepositAsync(ActorsClient actors) => actors.Entities.Get<Wallet>("ada").ExecuteAsync(new Deposit(500));

    private static async Task<long?> BalanceAsync(ActorsClient actors, string id)
        => (await actors.Entities.Get<Wallet>(id).DescribeAsync())?.State.Cents;

    private static Task WaitForDelayAsync(SagaHandle saga)
        => Eventually.ReadAsync(() => saga.DescribeAsync(), current => current.NextAttemptAt is not null);
}
