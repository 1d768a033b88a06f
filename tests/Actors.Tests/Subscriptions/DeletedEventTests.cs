using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Actors.Entities.Counters;
using Actors.Feed;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Subscriptions;

/// <summary>A healthy subscriber, while weeks pass and events are deleted.</summary>
[SecondTier]
public sealed class DeletedEventTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<Guid> _handled = new();
    private ActorsTestHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ActorsTestHost.StartAsync(actors => actors.Services
            .AddSingleton(_handled).AddSubscriber<Recorder>("record", options => options.On("entity/counter").FromOldest()));
        await AddAsync();
        await _host.SettleAsync(cancellationToken: Cancel);
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData(36, 1)]
    [InlineData(2, 40)]
    public async Task Events_that_it_does_not_select_never_stop_it(int jumps, int days)
    {
        for (var jump = 0; jump < jumps; jump++)
        {
            await _host.Client.Entities.ExecuteAsync("document", "other", "put", $$"""{"value":{{jump}}}""", cancellationToken: Cancel);
            await _host.AdvanceAsync(TimeSpan.FromDays(days));
            await _host.SettleAsync(cancellationToken: Cancel);
        }

        await DeleteOldEventsAsync();
        await AddAsync();
        await _host.SettleAsync(cancellationToken: Cancel);
        Assert.Equal(2, _handled.Distinct().Count());
    }

    [Fact]
    public async Task A_recent_dead_letter_can_be_retried_although_its_backlog_begins_before_old_events()
    {
        var events = new EventSelection("entity/counter", [], "late");
        await _host.Client.Subscriptions.OpenAsync("idle", new OpenSubscription(events, From: ""), Cancel);
        await _host.AdvanceAsync(TimeSpan.FromDays(20));
        await _host.Client.Entities.Get<Counter>("late").ExecuteAsync(new Counter.Add(1), null, Cancel);

        // As the owner of a lane reports it, which has read from the beginning.
        var first = await _host.Client.Events.ReadAsync(new ReadFeed { After = "", Limit = 1 }, Cancel);
        var late = (await _host.Client.Events.ReadAsync(new ReadFeed { After = "", Prefix = "late", Limit = 1000 }, Cancel)).Events[0];
        var failed = new FailedEvent
        {
            Id = late.Id,
            Kind = late.Kind,
            Key = late.Key,
            Type = late.Type,
            At = late.At,
            Error = "No.",
            Attempts = 1,
            After = first.Next,
            Cursor = late.Cursor,
        };
        var lane = await _host.Client.Subscriptions.SyncAsync("idle", new SyncLane { Lane = 0, Term = 1 }, Cancel);
        await _host.Client.Subscriptions.SyncAsync(
            "idle", new SyncLane { Lane = 0, Term = 1, Epoch = lane.Epoch, Failed = [failed] }, Cancel);

        await _host.AdvanceAsync(TimeSpan.FromDays(11));
        await DeleteOldEventsAsync();
        var backlog = Assert.Single((await _host.Client.Subscriptions.DescribeAsync("idle", Cancel))!.Failed);
        var page = await _host.Client.Events.ReadAsync(new ReadFeed { After = backlog.After, Prefix = "late", Limit = 1000 }, Cancel);
        Assert.Equal(late.Id, Assert.Single(page.Events).Id);
    }

    [Fact]
    public async Task Settling_throws_if_it_has_stopped()
    {
        await _host.Client.Subscriptions.ActAsync("record", new ActOnSubscription { Verb = SubscriptionVerb.Pause }, Cancel);
        await _host.AdvanceAsync(TimeSpan.FromMinutes(1));
        await AddAsync();
        await _host.AdvanceAsync(TimeSpan.FromDays(31));
        await Eventually.StepAsync(
            async () => (await _host.Client.Subscriptions.DescribeAsync("record", Cancel))!.Status == SubscriptionStatus.Stopped,
            () => _host.AdvanceAsync(TimeSpan.FromMinutes(1)));

        var stopped = await Assert.ThrowsAsync<InvalidOperationException>(() => _host.SettleAsync(cancellationToken: Cancel));
        Assert.StartsWith("The subscription 'record' has stopped.", stopped.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_seek_or_a_start_at_deleted_events_is_refused_or_shows_the_gap()
    {
        var beginning = $"{DateTimeOffset.UtcNow.AddDays(-10):O}";
        Assert.Null((await SeekAsync(beginning)).Body!["warning"]);
        await _host.SettleAsync(cancellationToken: Cancel);
        await _host.AdvanceAsync(TimeSpan.FromDays(32));
        await DeleteOldEventsAsync();

        var (status, refusal) = await SeekAsync(beginning);
        Assert.Equal((410, "cursor-expired"), (status, $"{refusal!["code"]}"));
        Assert.Contains("are deleted", $"{(await SeekAsync("")).Body!["warning"]}", StringComparison.Ordinal);

        var (_, subscription) = await HttpNode.SendAsync(_host, HttpMethod.Get, "/v1/subscriptions/record", json: null);
        Assert.Contains("are deleted", $"{subscription!["warning"]}", StringComparison.Ordinal);
        Assert.Null((await SeekAsync($"{subscription["eventsKeptSince"]}")).Body!["warning"]);

        // The reply to the request that creates it can be lost.
        await _host.Client.Subscriptions.OpenAsync("new", new OpenSubscription(new("entity/counter", []), From: beginning), Cancel);
        Assert.Contains("are deleted", (await _host.Client.Subscriptions.DescribeAsync("new", Cancel))!.Warning, StringComparison.Ordinal);
    }

    private Task<CounterValue> AddAsync() => _host.Client.Entities.Get<Counter>("visits").ExecuteAsync(new Counter.Add(1), null, Cancel);

    private Task<(int Status, JsonNode? Body)> SeekAsync(string to)
        => HttpNode.SendAsync(_host, HttpMethod.Post, "/v1/subscriptions/record/actions/seek", $$"""{"to":"{{to}}"}""");

    private Task DeleteOldEventsAsync() => Eventually.StepAsync(
        async () => (await _host.Client.Events.ReadAsync(new ReadFeed { After = "", Prefix = "visits" }, Cancel)).Events.IsEmpty,
        () => _host.AdvanceAsync(TimeSpan.FromMinutes(1)));

    private sealed class Recorder(ConcurrentQueue<Guid> handled) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            handled.Enqueue(context.Event.Id);
            return Task.CompletedTask;
        }
    }
}
