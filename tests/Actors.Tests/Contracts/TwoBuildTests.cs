using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Contracts;

/// <summary>A member that one build has added is either unused, and any build does the work, or the work waits for that build.</summary>
[SecondTier]
public sealed class TwoBuildTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly Notices _notices = new();
    private Action<ActorsBuilder> _build = Older;
    private ActorsTestHost _host = null!;

    private ActorsClient Client => _host.Client;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(actors =>
    {
        _build(actors.AddSaga<WithPacks.Deliver>());
        actors.Services.AddSingleton(_notices);
    });

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task An_older_silo_serves_calls_that_leave_the_member_at_its_default_and_refuses_the_others()
    {
        var shelf = Client.Entities.Get<WithPacks.Shelf>("a");

        Assert.Equal(2, await shelf.ExecuteAsync(new WithPacks.Stock(2), null, Cancel));
        await EnqueueAsync(new WithPacks.Notice("ada"), TimeSpan.Zero);
        var command = await Assert.ThrowsAsync<EntityRefusedException>(() => shelf.ExecuteAsync(new WithPacks.Stock(2, 0), null, Cancel));
        var job = await Assert.ThrowsAsync<ActorsException>(() => EnqueueAsync(new WithPacks.Notice("all", Preview: true), TimeSpan.Zero));

        await _host.SettleAsync(cancellationToken: Cancel);
        Assert.Contains("'packSize' is unknown", command.Message, StringComparison.Ordinal);
        Assert.Contains("'preview' is unknown", job.Message, StringComparison.Ordinal);
        Assert.Equal(["sent ada"], _notices);
    }

    [Fact]
    public async Task A_message_of_the_outbox_that_uses_the_member_waits()
    {
        var call = DurableCommand.ForOutbox("stock", """{"count":2,"packSize":12}""", Guid.NewGuid(), DateTimeOffset.UtcNow);

        var refused = Assert.IsType<CommandOutcome.NeedsBuild>(await DeliverAsync());
        await DeployAsync(Newer);
        await DeliverAsync();

        Assert.Contains("'packSize'", refused.Refusal.Detail, StringComparison.Ordinal);
        Assert.Equal(24, await ItemsAsync("a"));

        async Task<CommandOutcome> DeliverAsync()
            => CommandOutcome.Of(await _host.Grains.GetGrain<ICommandGrain>(GrainIds.Of("entity/shelf", "a")).ExecuteAsync(call, Cancel));
    }

    [Fact]
    public async Task After_a_rollback_only_the_timers_schedules_and_jobs_that_use_the_member_wait()
    {
        await DeployAsync(Newer);
        foreach (var size in (int[])[1, 12])
        {
            var stock = new WithPacks.Stock(2, size);
            var schedule = new Schedule(ScheduleTarget.Send($"run-{size}", stock)) { Interval = TimeSpan.FromDays(1) };
            await Client.Entities.Get<WithPacks.Shelf>($"timer-{size}").ExecuteAsync(new WithPacks.StockLater(stock), null, Cancel);
            await Client.Schedules.PutAsync($"run-{size}", schedule, Cancel);
        }

        await EnqueueAsync(new WithPacks.Notice("ada"), Hour);
        var preview = await EnqueueAsync(new WithPacks.Notice("everyone", Preview: true), Hour);

        await DeployAsync(Older);
        await AdvanceAsync(25 * Hour);

        Assert.Equal((2, 2, 0, 0), await AllItemsAsync());
        Assert.Equal(["sent ada"], _notices);
        var timer = Assert.Single((await Client.Entities.DescribeAsync("shelf", "timer-12", Cancel))!.Timers);
        Assert.Contains("'packSize'", timer.Failure?.Detail, StringComparison.Ordinal);
        Assert.Contains("'preview'", (await preview.DescribeAsync(Cancel)).Error?.Detail, StringComparison.Ordinal);

        await DeployAsync(Newer);
        await AdvanceAsync(Hour);

        Assert.Equal((2, 2, 24, 24), await AllItemsAsync());
        Assert.Equal(["sent ada", "shown everyone"], _notices);

        async Task<(int, int, int, int)> AllItemsAsync()
            => (await ItemsAsync("timer-1"), await ItemsAsync("run-1"), await ItemsAsync("timer-12"), await ItemsAsync("run-12"));
    }

    [Fact]
    public async Task A_step_waits_for_its_entitys_build_only_if_it_uses_the_member()
    {
        var single = await Client.Sagas.StartAsync<WithPacks.Deliver>("single", new WithPacks.Delivery(1), cancellationToken: Cancel);
        var dozen = await Client.Sagas.StartAsync<WithPacks.Deliver>("dozen", new WithPacks.Delivery(12), cancellationToken: Cancel);

        await _host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(SagaStatus.Completed, (await single.DescribeAsync(Cancel)).Status);
        Assert.Equal(SagaStatus.Waiting, (await dozen.DescribeAsync(Cancel)).Status);
    }

    [Fact]
    public async Task Waiting_work_keeps_its_values_when_a_default_changes()
    {
        await EnqueueAsync(new WithPacks.Notice("ada"), Hour);
        await DeployAsync(Newer);
        await EnqueueAsync(new WithPacks.Notice("bob"), Hour);
        await Client.Entities.Get<WithPacks.Shelf>("a").ExecuteAsync(new WithPacks.StockLater(new WithPacks.Stock(2)), null, Cancel);

        await DeployAsync(actors => actors.AddEntity<WithSixPacks.Shelf>().AddJob<WithSixPacks.Mailer>());
        await AdvanceAsync(2 * Hour);

        Assert.Equal(2, await ItemsAsync("a"));
        Assert.Equal(["sent ada", "sent bob"], _notices.Order());
    }

    // Earlier releases sent and hashed these texts.
    [Fact]
    public async Task A_request_is_identified_and_shown_by_its_values_alone()
    {
        const string Input = """{"to":"ada","preview":false}""";
        var once = new ExecuteOptions { RequestId = "once" };
        var (first, _) = JobRequest.Read("notice", Input, new() { Id = "ada" }, DateTimeOffset.UtcNow);
        await DeployAsync(Newer);
        await Client.Entities.ExecuteAsync("shelf", "a", "stock", """{"count":2,"packSize":1}""", once, Cancel);
        await Client.Jobs.EnqueueAsync(first, at: null, Cancel);

        await DeployAsync(Older);
        await Client.Entities.Get<WithPacks.Shelf>("a").ExecuteAsync(new WithPacks.Stock(2), once, Cancel);
        var repeat = await EnqueueAsync(new WithPacks.Notice("ada"), delay: null);

        Assert.Equal(2, await ItemsAsync("a"));
        Assert.False(repeat.IsCreated);
        Assert.Equal(Input, (await repeat.DescribeAsync(Cancel)).Input);
    }

    [Fact]
    public async Task A_schedule_shows_no_empty_list_and_is_unchanged_when_it_is_put_back()
    {
        var daily = new Schedule(ScheduleTarget.Send("a", new WithoutPacks.Stock(2))) { Interval = TimeSpan.FromDays(1) };
        var first = await Client.Schedules.PutAsync("daily", daily, Cancel);

        var second = await Client.Schedules.PutAsync("daily", first.Schedule, Cancel);

        Assert.Equal("""{"count":2}""", first.Schedule.Target.Body);
        Assert.Equal(first.Version, second.Version);
    }

    [Fact]
    public async Task A_caller_gets_no_rounded_result_of_a_saga()
    {
        await DeployAsync(Newer);
        var saga = await Client.Sagas.StartAsync<WithPacks.Deliver>("a", new WithPacks.Delivery(500_000_001), cancellationToken: Cancel);

        var done = await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal(1_000_000_002, done.ResultOf(new StepResult<double>("stock")));
        Assert.Throws<InvalidOperationException>(() => done.ResultOf(new StepResult<float>("stock")));
    }

    private static void Older(ActorsBuilder actors) => actors.AddEntity<WithoutPacks.Shelf>().AddJob<WithoutPacks.Mailer>();

    private static void Newer(ActorsBuilder actors) => actors.AddEntity<WithPacks.Shelf>().AddJob<WithPacks.Mailer>();

    private Task DeployAsync(Action<ActorsBuilder> build)
    {
        _build = build;
        return _host.RestartAsync();
    }

    // Moving the clock does not wait for jobs.
    private async Task AdvanceAsync(TimeSpan time)
    {
        await _host.AdvanceAsync(time);
        await _host.SettleAsync(cancellationToken: Cancel);
    }

    // In real builds, the two inputs have one name in C#.
    private async Task<JobHandle> EnqueueAsync(WithPacks.Notice notice, TimeSpan? delay)
    {
        var now = _host.Services.GetRequiredService<TimeProvider>().GetUtcNow();
        var (request, _) = JobRequest.Read(notice, new() { Id = notice.To, Delay = delay }, now);
        await Client.Jobs.EnqueueAsync(request with { InputType = null }, at: null, Cancel);
        return Client.Jobs.Get(request.Name, request.Id);
    }

    private async Task<int> ItemsAsync(string id)
        => (await Client.Entities.DescribeAsync("shelf", id, Cancel))?.As<ShelfState>().State.Items ?? 0;
}
