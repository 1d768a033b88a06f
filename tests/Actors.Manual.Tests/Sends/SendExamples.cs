using Actors.Entities;
using Actors.Schedules;
using Actors.Testing;

namespace Actors.Manual.Tests.Sends;

/// <summary>Examples of sends in docs/timers.md.</summary>
[SecondTier]
public sealed class SendExamples
{
    [Fact]
    public async Task An_invoice_is_booked_and_collected_and_an_operator_drops_a_refused_send()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Invoice>().AddEntity<Ledger>().AddSaga<Collect>());
        var actors = host.Client;

        await actors.Entities.Get<Invoice>("i-1").ExecuteAsync(new Issue("ada", 900));
        await host.SettleAsync();       // Waits for the sends, and for the saga.

        Assert.Equal(900, (await actors.Entities.Get<Ledger>("ada").DescribeAsync())?.State.Cents);
        Assert.Equal(-900, (await actors.Entities.Get<Ledger>("paid-ada").DescribeAsync())?.State.Cents);

        await actors.Entities.Get<Invoice>("i-2").ExecuteAsync(new Issue("bob", 2_000_000));
        await host.SettleAsync();

        var timers = await actors.Entities.ListTimersAsync("invoice", "i-2");
        TimerDescription send = timers![0];     // Target: "entity/ledger/bob", Failure.Code: "too-much"
        await actors.Entities.ActOnTimerAsync("invoice", "i-2", new ActOnTimer(send.Name, TimerVerb.Cancel) { Reason = "Booked by hand." });

        Assert.Equal(("entity/ledger/bob", "too-much"), (send.Target, send.Failure?.Code));
        Assert.Empty((await actors.Entities.ListTimersAsync("invoice", "i-2"))!);
    }

    [Fact]
    public void A_handlers_result_has_its_sends()
    {
        HandlerResult result = new Invoice { Context = new("i-1") }.Handle(new Issue("ada", 900));
        Assert.Equal(new HandlerSend(typeof(Ledger), "ada", new Book(900)), result.Sends[0]);
        Assert.Equal(new HandlerSend(typeof(Collect), "i-1", new CollectInput("ada", 900)), result.Sends[1]);
    }

    [Fact]
    public void A_handlers_result_has_its_jobs()
    {
        HandlerSend job = new Invoice { Context = new("i-1") }.Handle(new Remind()).Sends[0];
        Assert.Equal((new Reminder("i-1"), TimeSpan.FromDays(14)), (job.Message, job.Job?.Delay));
    }

    [Fact]
    public void A_schedule_can_send_a_command_without_a_reply() => Assert.Equal("book", ScheduleTarget.Send("ada", new Book(1)).Command);
}
