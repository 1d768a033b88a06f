using Actors.Entities;
using Actors.Testing;

namespace Actors.Manual.Tests.Timers;

/// <summary>Examples of docs/timers.md.</summary>
[SecondTier]
public sealed class TimerExamples
{
    [Fact]
    public async Task A_hold_ends_by_itself_and_a_sold_seat_stays()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Seat>());
        var (held, sold) = (host.Client.Entities.Get<Seat>("a1"), host.Client.Entities.Get<Seat>("a2"));
        await held.ExecuteAsync(new HoldSeat("ada"));
        await sold.ExecuteAsync(new HoldSeat("bob"));
        await sold.ExecuteAsync(new SellSeat("bob"));

        await host.AdvanceAsync(TimeSpan.FromMinutes(10));

        Assert.Null((await held.DescribeAsync())?.State.Customer);
        Assert.Equal("bob", (await sold.DescribeAsync())?.State.Customer);
    }

    [Fact]
    public void A_handlers_result_has_its_timers()
    {
        var timer = new Seat().Handle(new HoldSeat("ada")).Timers.Single();
        Assert.Equal(("hold", TimeSpan.FromMinutes(10), new FreeSeat()), (timer.Name, timer.Delay, timer.Command));
    }

    [Fact]
    public async Task An_operator_sees_and_cancels_a_timer()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Seat>());
        var actors = host.Client;
        await actors.Entities.Get<Seat>("a1").ExecuteAsync(new HoldSeat("ada"));

        var seat = await actors.Entities.Get<Seat>("a1").DescribeAsync();
        TimerDescription timer = seat!.Timers[0];       // Name, Command, Body, DueAt, Failure
        await actors.Entities.ActOnTimerAsync("seat", "a1", new ActOnTimer(timer.Name, TimerVerb.Cancel) { Reason = "Ada has called." });

        Assert.Empty((await actors.Entities.Get<Seat>("a1").DescribeAsync())!.Timers);
    }
}
