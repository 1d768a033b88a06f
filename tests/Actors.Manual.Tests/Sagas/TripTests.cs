using Actors.Manual.Tests.Entities;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas;

/// <summary>The saga of docs/saga-steps.md that has every kind of step, and the actions of operators.</summary>
[SecondTier]
public sealed class TripTests
{
    private readonly Agency _agency = new();

    [Fact]
    public async Task An_expensive_trip_waits_for_its_approval()
    {
        await using var host = await StartAsync();
        var saga = await BookUntilAsync(host, "Tokyo", "approval");

        await saga.SignalAsync(Trip.Approved, new Approval("Ada"));

        SagaDescription trip = await saga.WaitAsync(Eventually.DefaultTimeout);
        decimal price = trip.ResultOf(Trip.Quote);
        Assert.Equal(2000m, price);
        Assert.Equal("Approved by Ada", _agency.Messages["t-1"]);
    }

    [Fact]
    public async Task A_saga_that_waits_for_a_signal_is_running()
    {
        await using var host = await StartAsync();
        var saga = await BookUntilAsync(host, "Tokyo", "approval");

        Assert.Equal(SagaStatus.Running, (await saga.DescribeAsync()).Status);
    }

    [Fact]
    public async Task A_cheap_trip_is_confirmed_after_its_delay()
    {
        await using var host = await StartAsync();
        var saga = await BookUntilAsync(host, "Rome", "cool-off");

        await host.AdvanceAsync(TimeSpan.FromHours(1));

        await saga.WaitAsync(Eventually.DefaultTimeout);
        Assert.Equal("Confirmed", _agency.Messages["t-1"]);
    }

    [Fact]
    public async Task A_trip_without_its_signal_is_compensated()
    {
        await using var host = await StartAsync();
        var saga = await BookUntilAsync(host, "Tokyo", "approval");

        await host.AdvanceAsync(TimeSpan.FromDays(2));

        await saga.WaitAsync(Eventually.DefaultTimeout);
        Assert.Equal("Cancelled: no-signal", _agency.Messages["t-1"]);
        Assert.Empty(_agency.Bookings);
    }

    [Fact]
    public async Task A_paused_trip_can_be_cancelled()
    {
        await using var host = await StartAsync();
        var saga = await BookUntilAsync(host, "Tokyo", "approval");

        await saga.ActAsync(new ActOnSaga { Verb = SagaVerb.Pause, RequestId = "pause-1", Reason = "Suspected fraud." });
        await saga.CancelAsync("The customer has called.");

        Assert.Equal(SagaStatus.Compensated, (await saga.WaitAsync(Eventually.DefaultTimeout)).Status);
    }

    [Fact]
    public async Task A_terminated_trip_keeps_its_bookings()
    {
        await using var host = await StartAsync();
        var saga = await BookUntilAsync(host, "Tokyo", "approval");

        await saga.TerminateAsync("Settled by phone.");

        Assert.Equal(2, _agency.Bookings.Count);
    }

    [Fact]
    public async Task A_party_that_is_not_paid_keeps_its_announcement()
    {
        await using var host = await StartAsync();

        var saga = await host.Client.Sagas.StartAsync("p-1", new PartyInput("ada"));

        Assert.Equal(SagaStatus.Compensated, (await saga.WaitAsync(Eventually.DefaultTimeout)).Status);
        Assert.Equal("We are booking your party.", _agency.Messages["p-1"]);
    }

    private Task<ActorsTestHost> StartAsync()
        => ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Wallet>().AddSaga<Trip>().AddSaga<Party>(),
            silo => silo.Services.AddSingleton<IAgency>(_agency));

    private static async Task<SagaHandle> BookUntilAsync(ActorsTestHost host, string city, string step)
    {
        var saga = await host.Client.Sagas.StartAsync("t-1", new TripInput(city));
        await Eventually.ReadAsync(() => saga.DescribeAsync(), current => current.Step == step);
        return saga;
    }
}
