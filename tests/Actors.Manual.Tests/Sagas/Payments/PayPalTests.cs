using Actors.Sagas;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas.Payments;

/// <summary>The saga for PayPal of docs/saga-payments.md.</summary>
[SecondTier]
public sealed class PayPalTests : IAsyncLifetime
{
    private static readonly PayPalPurchase Purchase = new("ada", "vault-1", Dollars: 9, Credit: 1000);

    private PayPalStandIn _payPal = null!;
    private ActorsTestHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _payPal = await PayPalStandIn.StartAsync();
        _host = await ActorsTestHost.StartAsync(actors => actors.AddSaga<PayWithPayPal>(), silo =>
        {
            silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            silo.Services.AddScoped<ICredits, Credits>();
            silo.Services.Configure<PayPalOptions>(options => (options.Url, options.AccessToken) = (_payPal.Url, "test-token"));
        });
        _payPal.Time = _host.Services.GetRequiredService<TimeProvider>();
    }

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        await _payPal.DisposeAsync();
    }

    [Theory]
    [InlineData("COMPLETED", null, SagaStatus.Completed, null)]
    [InlineData("DECLINED", null, SagaStatus.Compensated, "DECLINED")]
    [InlineData("COMPLETED", "INSTRUMENT_DECLINED", SagaStatus.Compensated, "INSTRUMENT_DECLINED")]
    [InlineData("PENDING", null, SagaStatus.Running, "unexpected-reply")]
    public async Task Only_a_completed_capture_gives_credit(string capture, string? issue, SagaStatus status, string? code)
    {
        (_payPal.CaptureStatus, _payPal.Issue) = (capture, issue);

        var saga = await RunAsync(Purchase);

        Assert.Equal((status, code), (saga.Status, saga.Error?.Code));
        Assert.Empty(_payPal.RefundedCaptures);
    }

    [Fact]
    public async Task A_pending_refund_ends_the_saga()
    {
        var saga = await RunAsync(Purchase with { Credit = 0 });

        Assert.Equal(SagaStatus.Compensated, saga.Status);
        Assert.Equal(["C-1"], _payPal.RefundedCaptures);
    }

    [Fact]
    public async Task An_outage_that_outlasts_the_key_charges_once()
    {
        _payPal.FailsUntil = _payPal.Time.GetUtcNow().AddHours(7);
        await RunAsync(Purchase);

        await _host.AdvanceAsync(TimeSpan.FromHours(8));
        var saga = await RunAsync(Purchase);

        Assert.Equal(1, _payPal.Orders);
        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DoubtExpired), (saga.Status, saga.Error?.Code));
    }

    private async Task<SagaDescription> RunAsync(PayPalPurchase purchase)
    {
        var saga = await _host.Client.Sagas.StartAsync("order-1", purchase);
        await _host.SettleAsync();
        return await saga.DescribeAsync();
    }
}
