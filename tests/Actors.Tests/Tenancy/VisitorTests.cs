using Actors.Entities;
using Actors.Schedules;
using Actors.Tests.Support;
using static Actors.Tests.Tenancy.Market;

namespace Actors.Tests.Tenancy;

/// <summary>A visitor's tenant is not resolved, so its code runs inside <c>SetTenant(null)</c>.</summary>
public sealed class VisitorTests : MarketTest
{
    private const string Nobody = "";

    [Fact]
    public async Task A_visitor_neither_changes_nor_reads_the_entity_of_a_tenant()
    {
        await DropAsync("acme", "1", "secret");

        foreach (var door in Enum.GetValues<CommandDoor>())
        {
            await As(Nobody, () => Calls.DropAsync(door, "1", $"{door}"));
            await Eventually.HoldsAsync(async () => !await Calls.IsUnderWayAsync(door, $"{door}") && Market.Refused.ContainsKey($"{door}"));
        }

        foreach (var door in Enum.GetValues<ReadDoor>())
        {
            Assert.Equal(["secret"], await As(null, () => Calls.ReadAsync(door, "1")));
            await RefusesAsync(Nobody, () => Calls.ReadAsync(door, "1"));
        }
    }

    [Fact]
    public async Task A_visitor_does_not_reach_the_work_of_a_tenant()
    {
        var schedule = new Schedule(ScheduleTarget.Enqueue(new Chore("acme"))) { Interval = TimeSpan.FromDays(1) };
        using (Enter("acme"))
        {
            await Client.Sagas.StartAsync("1", new AppealInput("same"), cancellationToken: Cancel);
            await Client.Jobs.EnqueueAsync(new Chore("acme"), new() { Id = "1", Delay = TimeSpan.FromHours(1) }, Cancel);
            await Client.Schedules.PutAsync("daily", schedule, Cancel);
        }

        await RefusesAsync(Nobody, () => Client.Sagas.Get<Appeal>("1").DescribeAsync());
        await RefusesAsync(Nobody, () => Client.Sagas.Get<Appeal>("1").TerminateAsync());
        await RefusesAsync(Nobody, () => Client.Jobs.Get<Chore>("1").DescribeAsync());
        await RefusesAsync(Nobody, () => Client.Jobs.Get<Chore>("1").CancelAsync());
        await RefusesAsync(Nobody, () => Client.Schedules.PutAsync("daily", schedule));
        await RefusesAsync(Nobody, () => Client.StopAndPurgeAsync("tenant:acme"));
        await RefusesAsync(Nobody, () => Calls.SendAsync(HttpMethod.Get, "events"));
    }

    [Fact]
    public async Task The_key_of_a_visitor_is_not_that_of_a_tenant()
    {
        await As("acme", () => Calls.AssignAsync(KeyDoor.Client, "remind", "acme", TimeSpan.FromHours(1)));
        var job = Client.Jobs.Get<Chore>("remind");

        var missing = await Assert.ThrowsAnyAsync<ActorsException>(() => As(Nobody, () => job.CancelAsync()));
        await As(Nobody, () => Calls.AssignAsync(KeyDoor.Client, "remind", "visitor", TimeSpan.Zero));
        await Host.AdvanceAsync(TimeSpan.FromHours(2));

        Assert.Equal(ActorsErrorCode.NotFound, missing.Code);
        Assert.Equal([(null, "visitor"), ("acme", "acme")], Market.Chores.Select(run => (run.Tenant, run.Token)));
    }

    [Fact]
    public async Task Jobs_and_schedules_of_a_visitor_run_as_a_visitor()
    {
        using (Enter(Nobody))
        {
            await Client.Jobs.EnqueueAsync(new Chore("job"), cancellationToken: Cancel);
            var target = ScheduleTarget.Enqueue(new Chore("run"));
            await Client.Schedules.PutAsync("daily", new(target) { Interval = TimeSpan.FromDays(1) }, Cancel);
        }

        await Host.AdvanceAsync(TimeSpan.FromHours(25));

        Assert.Equal([Nobody, Nobody], Market.Callers);
    }

    [Fact]
    public async Task A_visitor_does_not_take_over_a_schedule_of_the_application()
    {
        var schedule = new Schedule(ScheduleTarget.Enqueue(new Chore("all"))) { Interval = TimeSpan.FromDays(1) };
        await Client.Schedules.PutAsync("daily", schedule, Cancel);

        await RefusesAsync(Nobody, () => Client.Schedules.PutAsync("daily", schedule));
        await RefusesAsync(Nobody, () => Client.Schedules.DeleteAsync("daily"));
        await RefusesAsync("acme", () => Client.Schedules.DeleteAsync("daily"));

        Assert.True(await Client.Schedules.DeleteAsync("daily", Cancel));
    }

    [Fact]
    public async Task A_visitor_does_not_get_the_reply_to_the_request_id_of_a_tenant()
    {
        var (board, once) = (Client.Entities.Get<Noticeboard>("all"), new ExecuteOptions { RequestId = "17" });
        await As("acme", () => board.ExecuteAsync(new Pin("same"), once));

        await As(Nobody, () => board.ExecuteAsync(new Pin("same"), once));
        await As(Nobody, () => board.ExecuteAsync(new Pin("same"), once));

        Assert.Equal(2, (await board.DescribeAsync(Cancel))!.State.Count);
    }

    [Fact]
    public void An_outbox_that_finds_no_tenant_for_a_message_leaves_it_a_visitors()
        => Assert.Equal(Nobody, ActorsContext.Empty.WithTenant(null).With(Tenants.Name, null).Caller);

    [Fact]
    public async Task A_load_balancer_is_a_visitor_and_learns_that_the_node_is_ready()
    {
        using var response = await Host.Http.RequestAsync(HttpMethod.Get, "/readyz", body: null, (TenantHeader, Visitor));

        Assert.True(response.IsSuccessStatusCode);
    }

    [Fact]
    public async Task What_a_visitor_creates_is_open_to_all()
    {
        foreach (var tenant in new[] { Nobody, "acme", Nobody }) await DropAsync(tenant, "1", "token");

        Assert.Equal(3, (await TokensAsync("bolt", "1")).Length);
    }
}
