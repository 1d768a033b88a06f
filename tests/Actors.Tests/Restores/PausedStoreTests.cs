using Actors.Cluster;
using Actors.Commands;
using Actors.Entities;
using Actors.Storage;
using Actors.Sweeping;
using Actors.Tests.Cli;
using Actors.Tests.GrainStorage;
using Actors.Tests.Outbound;
using Actors.Tests.Streams;
using Actors.Tests.Subscriptions;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.Restores;

/// <summary>What applications and operators see of a store that was restored, and is paused.</summary>
[Collection(LongestFirst.Mark + nameof(PausedStoreTests))]
public sealed class PausedStoreTests
{
    private static readonly TimeSpan Hours = TimeSpan.FromHours(3);

    [Fact]
    public async Task Timers_schedules_and_sagas_wait_for_the_resumption_and_then_run_once()
    {
        await using var node = await RestoredNode.StartAsync();
        await node.Client.Entities.Get<Trial>("t").ExecuteAsync(new BeginTrial(), cancellationToken: Cancel);
        await node.Client.Entities.Get<Trial>("failed").ExecuteAsync(new BeginTrial(HasCard: false), cancellationToken: Cancel);
        await Eventually.ReadAsync(
            () => node.SendAsync(HttpMethod.Get, "entities/trial/failed/timers"),
            timers => timers.Body["items"]![0]!["failure"] is not null);
        await ExpectAsync(node, 201, HttpMethod.Put, "schedules/hourly", new { intervalSeconds = 7200, to = Appending("hourly") });
        await ExpectAsync(node, 201, HttpMethod.Put, "schedules/asked", new { cron = "0 0 29 2 *", to = Appending("asked") });
        node.BackUp();
        await node.RestorePausedAsync();
        await node.Host.RestartAsync(crash: true);

        await node.Client.Sagas.StartAsync<ArchiveNote>("saga", new Noted(1), cancellationToken: Cancel);
        await ExpectAsync(node, 200, HttpMethod.Post, "schedules/asked/actions/run", new { });
        await node.Client.Entities.Get<Trial>("failed").ExecuteAsync(new AddTrialCard(), cancellationToken: Cancel);
        await ExpectAsync(node, 204, HttpMethod.Post, "entities/trial/failed/timers/end/actions/retry", new { });
        node.MoveClock(Hours);
        await SweepAsync(node);

        Assert.Equal(["entity/trial 2 failed,t", "saga/archive-note 1 saga", "schedule 2 asked,hourly"], await ListDueAsync(node));
        Assert.Empty((await node.SendAsync(HttpMethod.Get, "entities/copy")).Body["items"]!.AsArray());
        Assert.Equal(0, await ChargesAsync(node) + await ChargesAsync(node, "failed"));

        Assert.True(await ResumeAsync(node));
        Assert.False(await ResumeAsync(node));
        foreach (var key in (string[])["saga", "asked", "hourly"]) await Copies.UntilAsync(node.Host, key, [1]);
        foreach (var id in (string[])["t", "failed"]) await Eventually.ReadAsync(() => ChargesAsync(node, id), charges => charges == 1);

        static object Appending(string id) => new { command = new { type = "copy", id, name = "append", body = new { number = 1 } } };
    }

    [Fact]
    public async Task An_operator_reconciles_and_erases_while_no_lease_is_granted_and_nothing_old_is_deleted()
    {
        await using var node = await RestoredNode.StartAsync();
        await node.Client.Entities.Get<Trial>("t").ExecuteAsync(new BeginTrial(), cancellationToken: Cancel);
        await node.Client.Entities.Get<Note>("person").ExecuteAsync(new Write(1), cancellationToken: Cancel);
        await (await node.Client.Sagas.StartAsync<ArchiveNote>("ended", new Noted(1), cancellationToken: Cancel)).ResultAsync(Cancel);
        node.BackUp();
        await node.RestorePausedAsync();

        node.MoveClock(TimeSpan.FromDays(400));
        await SweepAsync(node);
        await ExpectAsync(node, 204, HttpMethod.Post, "entities/trial/t/timers/end/actions/cancel", new { });
        await ExpectAsync(node, 200, HttpMethod.Post, "entities/note/person/purge", new { });
        await ExpectAsync(node, 200, HttpMethod.Get, "sagas/archive-note/ended");
        var refused = await node.SendAsync(HttpMethod.Post, "locks/l/leases", new { owner = "me" });
        Assert.Equal((503, "recovering"), (refused.Status, refused.Code));
        Assert.Contains("actors store resume", $"{refused.Body["detail"]}");
        Assert.True(await HasOldEventsAsync());

        await ResumeAsync(node);
        await Eventually.StepAsync(async () => !await HasOldEventsAsync(), () => node.Host.AdvanceAsync(TimeSpan.FromMinutes(1)));
        await Eventually.ReadAsync(() => node.SendAsync(HttpMethod.Post, "locks/l/leases", new { owner = "me" }), got => got.Status == 201);
        Assert.Equal(0, await ChargesAsync(node));

        async Task<bool> HasOldEventsAsync()
        {
            var store = node.Host.Services.GetRequiredService<RecordStore>();
            var start = await store.History.StartOfLastAsync(EventQuery.Everything, 100, Cancel);
            var read = await store.ReadFeedAsync(start, new FeedFilter("saga/archive-note", ""), 100, Cancel);
            return read.Events.Count > 0;
        }
    }

    [Fact]
    [SecondTier]
    public async Task Subscribers_webhooks_streams_and_reminders_wait_for_the_resumption()
    {
        var readings = new Readings();
        await using var receiver = await Receiver.StartAsync();
        await using var node = await RestoredNode.StartAsync(silo =>
        {
            silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            silo.Configuration["Actors:Outbound:SigningKeys:0"] = Convert.ToBase64String(new byte[32]);
            silo.Configure<ReminderOptions>(options => options.MinimumReminderPeriod = TimeSpan.FromSeconds(1));
            silo.Services.AddSingleton(readings).AddSingleton<Faults>();
            silo.Services.AddSubscriber<Copier>("copy", options => options.On<Note, Noted>().FromOldest());
            silo.AddActorsStreams("actors");
        });
        var hook = new { events = DeliveryNode.Notes("n"), to = DeliveryNode.Webhook(receiver) };
        await ExpectAsync(node, 201, HttpMethod.Put, "subscriptions/hook", hook);
        await Eventually.ReadAsync(() => node.SendAsync(HttpMethod.Get, "subscriptions"), list => list.Body["items"]!.AsArray().Count == 3);
        node.BackUp();
        await node.RestorePausedAsync();

        var alarm = node.Host.Grains.GetGrain<IAlarmGrain>("paused");
        await alarm.SetAsync(rings: 1);
        await node.Client.Entities.Get<Note>("n1").ExecuteAsync(new Write(1), cancellationToken: Cancel);

        // Long enough for the groups to assign their lanes, and for the reminder to tick.
        for (var second = 0; second < 30; second++)
        {
            node.MoveClock(TimeSpan.FromSeconds(1));
            Assert.Matches("^subscription 3 .*hook", Assert.Single(await ListDueAsync(node)));
        }

        Assert.Empty(receiver.Requests);
        Assert.Empty(readings.Of("n1"));
        Assert.Equal((1, 0), await alarm.CountAsync());

        await ResumeAsync(node);
        await Copies.UntilAsync(node.Host, "n1", [1]);
        await DeliveryNode.ReceivedAsync(receiver, ["n1"]);
        await Eventually.HoldsAsync(() => readings.Of("n1").Contains(1));
        await Eventually.ReadAsync(alarm.CountAsync, count => count.Rung == 1);
    }

    [Fact]
    [SecondTier]
    public async Task The_commands_and_the_gauge_show_the_pause_and_then_the_recovery()
    {
        await using var node = await RestoredNode.StartAsync();
        node.BackUp();
        await node.RestorePausedAsync();
        await node.Client.Sagas.StartAsync<ArchiveNote>("s-1", new Noted(1), cancellationToken: Cancel);
        var gauges = node.Host.Services.GetServices<IHostedService>().OfType<StoreGauges>().Single();
        Assert.Equal([1], gauges.Paused());

        using var script = new Script();
        var output = await script.RunAsync(node.Host.Http.BaseAddress!, """
            actors doctor; echo exit $?
            actors store resume --dry-run; actors store resume; actors store resume; echo exit $?
            """);

        Assert.Matches(
            "(?s)ok +The server.*problem +The store is paused.*exit 1.*saga/archive-note +running +1 .*s-1.*still paused"
            + ".*The store is resumed.*is not paused. Nothing was changed.*exit 0",
            output);
        Assert.Equal([0], gauges.Paused());
        Assert.DoesNotMatch("is paused", await script.RunAsync(node.Host.Http.BaseAddress!, "actors doctor"));
    }

    private static async Task ExpectAsync(RestoredNode node, int status, HttpMethod method, string path, object? body = null)
    {
        var answer = await node.SendAsync(method, path, body);
        Assert.True(answer.Status == status, $"{path}: {answer.Status} {answer.Body}");
    }

    private static Task SweepAsync(RestoredNode node) => node.Host.Grains.GetGrain<ISweeperGrain>(0).SweepAsync(Cancel);

    private static async Task<int> ChargesAsync(RestoredNode node, string id = "t")
        => (await node.Client.Entities.Get<Trial>(id).DescribeAsync(Cancel))!.State.Number;

    private static async Task<bool> ResumeAsync(RestoredNode node)
        => (await node.SendAsync(HttpMethod.Post, "store/actions/resume")).Body["wasPaused"]!.GetValue<bool>();

    private static async Task<IEnumerable<string>> ListDueAsync(RestoredNode node)
    {
        var answer = await node.SendAsync(HttpMethod.Post, "store/actions/resume", new { dryRun = true });
        return answer.Body["due"]!.AsArray()
            .Select(due => $"{due!["kind"]} {due["count"]} {string.Join(',', due["first"]!.AsArray().Select(item => item!["key"]))}");
    }
}

/// <summary>Counts the charges that its timer makes. Without a card, the number is -1, and the timer fails at once.</summary>
[Entity("trial")]
public sealed class Trial : Entity<NoteState>, IHandle<BeginTrial, bool>, IHandle<AddTrialCard, bool>, IHandle<ChargeTrial, bool>
{
    public HandlerResult<bool> Handle(BeginTrial command) => command.HasCard
        ? Update(State, true).Schedule("end", TimeSpan.FromHours(1), new ChargeTrial())
        : Update(new NoteState { Number = -1 }, true).Schedule("end", TimeSpan.Zero, new ChargeTrial());

    public HandlerResult<bool> Handle(AddTrialCard command) => Update(new NoteState(), true);

    public HandlerResult<bool> Handle(ChargeTrial command)
        => State.Number < 0 ? throw new InvalidOperationException("No card.") : Update(new NoteState { Number = State.Number + 1 }, true);
}

public sealed record BeginTrial(bool HasCard = true) : ICommand<Trial, bool>;

public sealed record AddTrialCard : ICommand<Trial, bool>;

public sealed record ChargeTrial : ICommand<Trial, bool>;
