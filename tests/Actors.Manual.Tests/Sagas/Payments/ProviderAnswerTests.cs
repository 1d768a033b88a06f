using Actors.Manual.Tests.Entities;
using Actors.Sagas;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas.Payments;

/// <summary>The sagas of docs/saga-payments.md at providers that answer neither with a plain success nor with 402.</summary>
[SecondTier]
public sealed class ProviderAnswerTests : IAsyncLifetime
{
    private static readonly CreditOrder Card = new("ada", Price: 900, Credit: 1000);
    private static readonly DebitOrder Debit = new("ada", Price: 900, Credit: 1000);

    private TestPaymentProvider _provider = null!;
    private ActorsTestHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _provider = await TestPaymentProvider.StartAsync();
        _host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Wallet>().AddSaga<BuyCredit>().AddSaga<DebitCredit>(),
            silo =>
            {
                _provider.ConfigureSilo(silo);
                silo.Services.AddScoped<ICredits, Credits>();
                silo.Services.Configure<PaymentOptions>(options => (options.Url, options.ApiKey) = (_provider.Url, "test-key"));
            });
    }

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        await _provider.DisposeAsync();
    }

    [Fact]
    public async Task A_decline_with_200_gives_no_credit_whatever_its_code()
    {
        _provider.DeclinesWith200 = true;
        _provider.Decline("order-1", code: "insufficient_funds");

        var saga = await _host.Client.Sagas.StartAsync("order-1", Card);
        await _host.SettleAsync();

        var end = await saga.DescribeAsync();
        Assert.Equal((SagaStatus.Compensated, "insufficient_funds"), (end.Status, end.Error?.Code));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_pending_refund_ends_its_saga(bool isDebit)
    {
        _provider.RefundsArePending = true;
        if (isDebit) _provider.KeyHeader = "Request-Id";

        var saga = isDebit
            ? await _host.Client.Sagas.StartAsync("order-1", Debit with { Credit = 0 })
            : await _host.Client.Sagas.StartAsync("order-1", Card with { Credit = 0 });
        await _host.SettleAsync();

        Assert.Equal(SagaStatus.Compensated, (await saga.DescribeAsync()).Status);
        Assert.Equal(new PaymentBooks { Charges = 1, Refunds = 1 }, _provider.BooksOf("order-1"));
    }

    [Fact]
    public async Task A_pending_payment_gives_its_credit_after_the_webhook()
    {
        var (provider, host, order) = (_provider, _host, Debit);

        provider.KeyHeader = "Request-Id";
        provider.Defer("order-1");
        provider.Inject("order-1", PaymentFault.LostResponse);
        var saga = await host.Client.Sagas.StartAsync("order-1", order);
        await host.SettleAsync();
        Assert.Equal(new PaymentBooks { Pending = 1 }, provider.BooksOf("order-1"));
        Assert.Equal("settled", (await saga.DescribeAsync()).Step);

        provider.Settle("order-1", succeeds: true);
        await ReceiveWebhookAsync(host.Client, "order-1", isPaid: true);
        await host.SettleAsync();

        Assert.Equal(SagaStatus.Completed, (await saga.DescribeAsync()).Status);
        Assert.Equal(new PaymentBooks { Charges = 1, Balance = 900 }, provider.BooksOf("order-1"));
    }

    [Fact]
    public async Task A_pending_payment_that_fails_or_has_no_webhook_keeps_no_money()
    {
        string[] orders = ["failed", "open", "unreported"];
        _provider.KeyHeader = "Request-Id";
        foreach (var order in orders) _provider.Defer(order);
        foreach (var order in orders) await _host.Client.Sagas.StartAsync(order, Debit);
        await _host.SettleAsync();

        _provider.Settle("failed", succeeds: false);
        _provider.Settle("unreported", succeeds: true);
        await ReceiveWebhookAsync(_host.Client, "failed", isPaid: false);
        await _host.SettleAsync();
        await _host.AdvanceAsync(TimeSpan.FromDays(14.1));
        await _host.SettleAsync();

        PaymentBooks[] expected = [new() { Declines = 1 }, new(), new() { Charges = 1, Refunds = 1 }];
        Assert.Equal(expected, orders.Select(_provider.BooksOf));
        Assert.Equal(orders.Length, await _host.Client.Sagas.CountAsync(new ListSagas { Statuses = [SagaStatus.Compensated] }));
    }

    [Theory]
    [InlineData(PaymentFault.StoredError, 0)]
    [InlineData(PaymentFault.StoredErrorAfterExecution, 1)]
    public async Task A_stored_500_leaves_the_charge_to_an_operator(PaymentFault fault, int charges)
    {
        _provider.Inject("order-1", fault);
        var saga = await _host.Client.Sagas.StartAsync("order-1", Card);

        for (var hours = 0; hours < 30 && (await saga.DescribeAsync()).Status != SagaStatus.Stuck; hours++)
        {
            await _host.SettleAsync();
            await _host.AdvanceAsync(TimeSpan.FromHours(1));
        }

        var end = await saga.DescribeAsync();
        Assert.Equal((SagaStatus.Stuck, true), (end.Status, end.IsInDoubt));
        Assert.Equal(charges, _provider.BooksOf("order-1").Charges);
    }

    private static async Task ReceiveWebhookAsync(ActorsClient actors, string orderId, bool isPaid)
    {
        await actors.Sagas.Get<DebitCredit>(orderId).SignalAsync(DebitCredit.Settled, new Settlement(isPaid));
    }
}
