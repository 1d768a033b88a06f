using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Feed;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Model.Builds;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Contracts;

/// <summary>Work that one build has begun, and another one continues.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(DeploymentTests))]
public sealed class DeploymentTests : IAsyncLifetime
{
    private static readonly ExecuteOptions Once = new() { RequestId = "once" };

    private readonly ConcurrentQueue<string> _seen = new();
    private readonly string _id = $"ada-{Guid.NewGuid():N}";
    private Build _build = Build.First;
    private ActorsTestHost _host = null!;

    private ActorsClient Client => _host.Client;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(actors =>
    {
        if (_build == Build.First) actors.AddEntity<FirstBuild.Account>().AddSaga<FirstBuild.Order>();
        else actors.AddEntity<SecondBuild.Account>().AddSaga<SecondBuild.Order>();
        actors.Services.AddSingleton<Seats>();
        actors.Services.AddSingleton(this).AddSubscriber<Rewarder>("reward", options => options.On("entity/counter").FromOldest());

        // It reads all types, because of the locks, and knows only the first name.
        actors.Services.AddSubscriber<Watcher>("watch", options => options.On("entity/account", "paid").On("lock").FromOldest());
    });

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_subscribers_renamed_command_takes_effect_once(bool isRolledBack)
    {
        if (isRolledBack) await DeployAsync(Build.Second);
        await Client.Entities.ExecuteAsync("counter", "visits", "add", """{"amount":1}""", cancellationToken: Cancel);
        await _host.SettleAsync(cancellationToken: Cancel);

        await DeployAsync(isRolledBack ? Build.First : Build.Second);
        var subscription = await Client.Subscriptions.ActAsync("reward", new() { Verb = SubscriptionVerb.Seek, To = "" }, Cancel);
        await _host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(["reward"], await TokensAsync());
        Assert.Empty((await Client.Subscriptions.DescribeAsync(subscription.Name, Cancel))!.Failed);
    }

    [Fact]
    public async Task A_subscriber_that_needs_a_purged_reply_learns_the_remedy_and_has_no_second_effect()
    {
        await Client.Entities.ExecuteAsync("counter", "visits", "add", """{"amount":1}""", cancellationToken: Cancel);
        await _host.SettleAsync(cancellationToken: Cancel);
        await Client.Entities.Get<FirstBuild.Account>(_id).PurgeAsync(cancellationToken: Cancel);

        await DeployAsync(Build.Second);
        await Client.Subscriptions.ActAsync("reward", new() { Verb = SubscriptionVerb.Seek, To = "" }, Cancel);
        await _host.SettleAsync(cancellationToken: Cancel);

        var failed = Assert.Single((await Client.Subscriptions.DescribeAsync("reward", Cancel))!.Failed);
        Assert.Contains("Use SendWithoutReplyAsync, or skip the event", failed.Error, StringComparison.Ordinal);
        Assert.Null(await Client.Entities.DescribeAsync("account", _id, Cancel));
    }

    [Fact]
    public async Task An_event_is_selected_by_each_of_its_names_also_on_a_silo_that_knows_only_one()
    {
        await _build.DepositAsync(Client, _id, "before", new());
        await DeployAsync(Build.Second);
        Assert.Equal(["payment-made"], await ReadTypesAsync("payment-made"));

        await _build.DepositAsync(Client, _id, "after", new());
        await _host.SettleAsync(cancellationToken: Cancel);
        Assert.Equal(["paid before", "paid after"], _seen.Distinct());

        await DeployAsync(Build.First);
        Assert.Equal(["paid", "paid"], await ReadTypesAsync("paid"));
        Assert.Equal(["paid", "payment-made"], await ReadTypesAsync());
    }

    [Fact]
    public async Task A_renamed_event_is_not_committed_before_its_names()
    {
        await DeployAsync(Build.Second);
        _host.LoseChange("all");
        await _build.DepositAsync(Client, _id, "after", new() { AtMostOnce = true });
        await DeployAsync(Build.First);
        Assert.Equal(["paid"], await ReadTypesAsync("paid"));
    }

    [Fact]
    public async Task An_earlier_build_knows_a_new_name_once_the_later_one_has_started()
    {
        await _build.DepositAsync(Client, _id, "before", new());
        await DeployAsync(Build.Second);
        await DeployAsync(Build.First);
        Assert.Equal(["payment-made"], await ReadTypesAsync("payment-made"));
    }

    [Fact]
    public async Task A_step_in_doubt_is_recognized_under_its_new_name()
    {
        _host.LoseReply(_id);
        await _build.OrderAsync(Client, "o", [_id]);
        await _host.SettleAsync(cancellationToken: Cancel);
        await DeployAsync(Build.Second);

        await _build.ApproveAsync(Client.Sagas.Get("order", "o"));
        await _host.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Equal(SagaStatus.Completed, (await Client.Sagas.Get("order", "o").WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
        Assert.Equal(["o-hold-0", "o-pay"], await TokensAsync());
    }

    [Fact]
    public async Task Both_builds_can_repeat_a_start_and_a_signal()
    {
        await _build.OrderAsync(Client, "o", [_id]);
        await _build.ApproveAsync(Client.Sagas.Get("order", "o"));
        await DeployAsync(Build.Second);

        await _build.OrderAsync(Client, "o", [_id]);
        await _build.ApproveAsync(Client.Sagas.Get("order", "o"));
        await Build.First.OrderAsync(Client, "by-an-older-caller", [_id]);
        var other = await Assert.ThrowsAsync<ActorsException>(() => _build.OrderAsync(Client, "o", ["bob"]));
        Assert.Equal(ActorsErrorCode.SagaInputDiffers, other.Code);
    }

    [Fact]
    public async Task Timers_and_schedules_fire_with_null_for_a_new_member()
    {
        await _build.PlanAsync(Client, _id, "timer", hours: 2);
        await Client.Schedules.PutAsync("daily", Daily(reminds: true), Cancel);
        await DeployAsync(Build.Second);

        await _host.AdvanceAsync(TimeSpan.FromHours(25));
        Assert.Equal(["run", "timer"], (await TokensAsync()).Order());
    }

    [Fact]
    public async Task A_schedule_of_a_later_build_runs_after_a_rollback()
    {
        await DeployAsync(Build.Second);
        await Client.Schedules.PutAsync("daily", Daily(reminds: true), Cancel);
        await DeployAsync(Build.First);

        await _host.AdvanceAsync(TimeSpan.FromHours(25));
        Assert.Equal(ScheduleRunStatus.Done, Assert.Single((await Client.Schedules.DescribeAsync("daily", Cancel))!.Runs).Status);
    }

    [Fact]
    public async Task A_pending_run_continues_once_when_the_next_build_declares_its_schedule()
    {
        await Client.Schedules.PutAsync("daily", Daily(reminds: false), Cancel);
        Bugs.Add(_id);
        await Client.Schedules.ActAsync("daily", new ActOnSchedule(ScheduleVerb.Run), Cancel);
        await DeployAsync(Build.Second);

        await Client.Schedules.PutAsync("daily", Daily(reminds: false), Cancel);
        Bugs.Fix(_id);
        await _host.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Equal(ScheduleRunStatus.Done, Assert.Single((await Client.Schedules.DescribeAsync("daily", Cancel))!.Runs).Status);
        Assert.Equal(["run"], await TokensAsync());
    }

    [Fact]
    public async Task An_older_caller_reads_a_reply_with_a_new_member()
    {
        await DeployAsync(Build.Second);
        var deposit = new FirstBuild.Deposit("old", 5, FirstBuild.Level.Gold);
        Assert.Equal(new FirstBuild.Slip(5), await Client.Entities.Get<FirstBuild.Account>(_id).ExecuteAsync(deposit, null, Cancel));
    }

    [Fact]
    public async Task A_newer_caller_repeats_a_request_but_cannot_reuse_its_id()
    {
        await _build.DepositAsync(Client, _id, "first", Once);
        await DeployAsync(Build.Second);

        await _build.DepositAsync(Client, _id, "first", Once);
        var inDollars = new SecondBuild.Credit("first", 100, SecondBuild.Tier.Premium, "USD");
        var account = Client.Entities.Get<SecondBuild.Account>(_id);
        var reused = await Assert.ThrowsAsync<EntityRefusedException>(() => account.ExecuteAsync(inDollars, Once, Cancel));
        Assert.Equal(ActorsErrorCode.RequestIdReused, reused.Code);
        Assert.Equal(["first"], await TokensAsync());
    }

    private Schedule Daily(bool reminds) => new(_build.TargetOf(_id, "run", reminds)) { Interval = TimeSpan.FromDays(1) };

    private Task DeployAsync(Build build)
    {
        _build = build;
        return _host.RestartAsync();
    }

    private async Task<IEnumerable<string>> ReadTypesAsync(params string[] types)
    {
        var batch = await Client.Events.ReadAsync(
            new ReadFeed { After = "", Kind = "entity/account", Types = [.. types], Limit = 1000 }, Cancel);
        return batch.Events.Select(read => read.Type);
    }

    private async Task<string[]> TokensAsync()
    {
        var state = JsonNode.Parse((await Client.Entities.DescribeAsync("account", _id, Cancel))!.State)!;
        return [.. (state["tokens"] ?? state["entries"])!.AsArray().Select(token => $"{token}")];
    }

    private sealed class Rewarder(DeploymentTests test) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken) => test._build == Build.First
            ? SendAsync(context, new FirstBuild.Deposit("reward", 1, default), cancellationToken)
            : SendAsync(context, new SecondBuild.Credit("reward", 1, default), cancellationToken);

        private Task<TReply> SendAsync<TEntity, TReply>(EventContext context, ICommand<TEntity, TReply> command, CancellationToken cancel)
            where TReply : notnull
            => context.SendAsync(test._id, command, cancel);
    }

    private sealed class Watcher(DeploymentTests test) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            var data = JsonNode.Parse(context.Event.Data)!;
            test._seen.Enqueue($"{context.Event.Type} {data["token"] ?? data["reference"]}");
            return Task.CompletedTask;
        }
    }
}
