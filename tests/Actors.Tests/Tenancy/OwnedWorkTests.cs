using Actors.EntityFrameworkCore;
using Actors.Feed;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Subscriptions;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Tenancy.Market;

namespace Actors.Tests.Tenancy;

public sealed class OwnedWorkTests : MarketTest
{
    private static readonly AppealInput Same = new("same");
    private static readonly Schedule Daily = new(ScheduleTarget.Enqueue(new Chore("daily"))) { Interval = TimeSpan.FromDays(1) };

    [Fact]
    public async Task Another_tenant_cannot_reach_a_saga()
    {
        var saga = await As("acme", () => Client.Sagas.StartAsync("1", Same));
        var before = await saga.DescribeAsync(Cancel);
        Func<Task>[] calls =
        [
            () => Client.Sagas.StartAsync("1", Same),
            () => Client.Sagas.StartAsync("1", new AppealInput("other")),
            () => saga.SignalOrStartAsync(Appeal.Decided, new Verdict("bolt"), Same),
            () => saga.SignalAsync(Appeal.Decided, new Verdict("bolt")),
            () => saga.SignalAsync("unknown", new Verdict("bolt")),
            () => saga.DescribeAsync(),
            () => saga.ResultAsync(),
            () => saga.HistoryAsync(),
            () => saga.PlanAsync(),
            () => saga.ObserveAsync().FirstAsync().AsTask(),
            () => saga.CancelAsync(),
            () => saga.TerminateAsync(),
            () => saga.PurgeAsync(),
            () => Calls.SendAsync(HttpMethod.Get, "sagas/market-appeal/1"),
            () => Calls.SendAsync(HttpMethod.Get, "sagas/market-appeal/1/history"),
        ];

        foreach (var call in calls) await RefusesAsync("bolt", call);

        Assert.Equal(before.Version, (await As("acme", () => saga.DescribeAsync())).Version);
    }

    [Fact]
    public async Task A_saga_of_another_tenant_does_not_become_a_child()
    {
        var own = await As("acme", () => Client.Sagas.StartAsync("1", Same));

        var parent = await As("bolt", () => Client.Sagas.StartAsync("2", new PetitionInput("1")));

        var failed = await parent.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal((SagaStatus.Compensated, "other-tenant"), (failed.Status, failed.Error!.Code));
        Assert.Equal(SagaStatus.Running, (await own.DescribeAsync(Cancel)).Status);
    }

    [Fact]
    public async Task Another_tenant_cannot_reach_a_job_with_an_id()
    {
        var options = new JobOptions { Id = "1", Delay = TimeSpan.FromHours(1) };
        await As("acme", () => Client.Jobs.EnqueueAsync(new Chore("same"), options));
        var job = Client.Jobs.Get<Chore>("1");
        Func<Task>[] calls =
        [
            () => Client.Jobs.EnqueueAsync(new Chore("same"), options),
            () => job.DescribeAsync(),
            () => job.WaitAsync(),
            () => job.CancelAsync(),
            () => job.RetryAsync(),
            () => Calls.SendAsync(HttpMethod.Post, "jobs/market-chore/1/actions/cancel"),
        ];

        foreach (var call in calls) await RefusesAsync("bolt", call);

        Assert.Equal(JobStatus.Scheduled, (await As("acme", () => job.DescribeAsync())).Status);
    }

    [Fact]
    public async Task A_message_that_may_be_dropped_is_kept_if_another_tenant_has_its_id_and_delays_nobody()
    {
        await As("acme", () => Client.Sagas.StartAsync("1", Same));
        await As("acme", () => Client.Jobs.EnqueueAsync(new Chore("same"), new() { Id = "1", Delay = TimeSpan.FromHours(1) }));

        await As("bolt", () => Calls.SaveAsync(db => db.Enqueue(new Chore("same"), new() { Id = "1" }, dropIfEnqueued: true)));
        await As("bolt", () => Calls.SaveAsync(db =>
        {
            db.CancelJob<Chore>("1");
            db.StartSaga("1", Same, dropIfStarted: true);
            db.SignalSaga<Appeal>("1", Appeal.Decided, new Verdict("bolt"), dropIfLate: true);
            db.CancelSaga<Appeal>("1", dropIfLate: true);
        }));
        await As("acme", () => Calls.SaveAsync(db => db.SignalSaga<Appeal>("1", Appeal.Decided, new Verdict("acme"))));

        await Client.Sagas.Get<Appeal>("1").ResultAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        await Host.SettleAsync(cancellationToken: Cancel);
        var failed = await Host.Services.GetRequiredService<Outbox<MarketDb>>().ListFailedAsync(cancellationToken: Cancel);
        Assert.Equal(Enumerable.Repeat("other-tenant", 5), failed.Select(message => message.ErrorCode));
        Assert.Equal(JobStatus.Scheduled, (await Client.Jobs.Get<Chore>("1").DescribeAsync(Cancel)).Status);
    }

    [Fact]
    public async Task Another_tenant_cannot_reach_a_schedule()
    {
        var before = await As("acme", () => Client.Schedules.PutAsync("daily", Daily));
        Func<Task>[] calls =
        [
            () => Client.Schedules.PutAsync("daily", Daily),
            () => Client.Schedules.DescribeAsync("daily"),
            () => Client.Schedules.ActAsync("daily", new ActOnSchedule(ScheduleVerb.Pause)),
            () => Client.Schedules.DeleteAsync("daily"),
            () => Calls.SendAsync(HttpMethod.Delete, "schedules/daily"),
        ];

        foreach (var call in calls) await RefusesAsync("bolt", call);

        Assert.Equal(before.Version, (await As("acme", () => Client.Schedules.DescribeAsync("daily")))!.Version);
    }

    [Fact]
    public async Task A_put_neither_takes_a_schedule_from_its_owner_nor_gives_it_one()
    {
        await As("acme", () => Client.Schedules.PutAsync("own", Daily));
        await Client.Schedules.PutAsync("common", Daily, cancellationToken: Cancel);

        var edited = await Client.Schedules.PutAsync("own", Daily with { Interval = TimeSpan.FromDays(2) }, cancellationToken: Cancel);
        await RefusesAsync("bolt", () => Client.Schedules.PutAsync("common", Daily));

        Assert.Equal("acme", edited.Context!.Tenant);
        Assert.Null((await Client.Schedules.DescribeAsync("common", Cancel))!.Context);
    }

    [Fact]
    public async Task Two_tenants_use_one_request_id_on_a_schedule_without_an_owner()
    {
        await Client.Schedules.PutAsync("common", Daily with { AllowsOverlap = true }, cancellationToken: Cancel);
        var run = new ActOnSchedule(ScheduleVerb.Run) { RequestId = "run-1" };

        foreach (var tenant in new[] { "acme", "bolt", "acme" })
        {
            await As(tenant, () => Client.Schedules.ActAsync("common", run));
            await Host.SettleAsync(cancellationToken: Cancel);
        }

        Assert.Equal(2, Market.Chores.Count);
    }

    [Fact]
    public async Task What_covers_all_tenants_is_refused_to_each()
    {
        Func<Task>[] calls =
        [
            () => Client.Events.ReadAsync(new ReadFeed()),
            () => Client.GetOverviewAsync(),
            () => Client.Subscriptions.ListAsync(new ListSubscriptions()),
            () => Client.Subscriptions.DescribeAsync("crier"),
            () => Client.Subscriptions.PullAsync("crier"),
            () => Client.Subscriptions.DeleteAsync("crier"),
            () => Client.Jobs.PauseAsync("market-chore"),
            () => Calls.SendAsync(HttpMethod.Get, "events"),
            () => Calls.SendAsync(HttpMethod.Get, "outboxes"),
        ];

        foreach (var call in calls) await RefusesAsync("bolt", call);
    }

    [Fact]
    public async Task A_host_that_is_started_and_settled_in_one_tenant_serves_the_others()
    {
        await As("bolt", () => Client.Schedules.PutAsync("daily", Daily));
        using var acme = ActorsContext.SetTenant("acme");

        await Host.RestartAsync();
        await As("bolt", () => Calls.DropAsync(CommandDoor.Subscriber, "1", "of-bolt"));
        await Host.AdvanceAsync(TimeSpan.FromHours(25));
        await Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(["of-bolt"], await TokensAsync("bolt", "1"));
        Assert.Equal("bolt", Assert.Single(Market.Chores).Tenant);
    }

    [Fact]
    public async Task Tenants_exclude_each_other_with_one_lock()
    {
        await using var held = await As("acme", () => Client.Locks.AcquireAsync("printer"));

        Assert.Null(await As("bolt", () => Client.Locks.TryAcquireAsync("printer")));
    }
}
