using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using Actors.Commands;
using Actors.Entities;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Subscriptions;

[Collection(LongestFirst.Mark + nameof(SubscriptionTests))]
public sealed class SubscriptionTests
{
    private const string Name = "copy-notes";

    private readonly GrainCallLog _calls = new();

    [Fact]
    [SecondTier]
    public async Task Each_event_has_its_effect_once_and_in_the_order_of_its_key_also_over_crashes()
    {
        await using var host = await StartAsync();
        for (var i = 1; i <= 60; i++)
        {
            await WriteAsync(host, $"a{i % 7}", i);
            if (i % 25 == 0) await host.RestartAsync(crash: true);
        }

        for (var key = 0; key < 7; key++)
        {
            await Copies.AssertFinalAsync(host, $"a{key}", Enumerable.Range(1, 60).Where(i => i % 7 == key));
        }
    }

    /// <summary>After a restore, an owner from before it can report with a term that the restored group has not reached.</summary>
    [Fact]
    [SecondTier]
    public async Task A_subscriber_gets_new_terms_if_its_lanes_have_seen_higher_ones()
    {
        await using var host = await StartAsync();
        await WriteAsync(host, "a", 1);
        await Copies.UntilAsync(host, "a", [1]);
        var group = await host.Client.Leaders.Partitions.DescribeAsync(SubscriptionRules.GroupPrefix + Name, Cancel);
        foreach (var lane in group.Partitions)
        {
            await host.Client.Subscriptions.SyncAsync(Name, new SyncLane { Lane = lane.Partition, Term = lane.Term + 12 }, Cancel);
        }

        _calls.Clear();
        var raisedTerms = group.Partitions.ToDictionary(lane => lane.Partition, lane => lane.Term + 12);
        await AllLanesReportAsync((report, _) => report.Term >= raisedTerms[report.Lane], "with a new term");
        await WriteAsync(host, "a", 2);
        await Copies.AssertFinalAsync(host, "a", [1, 2]);
    }

    [Fact]
    [SecondTier]
    public async Task A_backlog_of_which_a_half_was_handled_at_a_crash_is_handled_to_the_end()
    {
        // Longer than a second for each 32 events, after which progress is saved.
        var faults = new Faults { Delay = TimeSpan.FromMilliseconds(40) };
        await using var host = await StartAsync(faults);
        await Eventually.HoldsAsync(async () => await host.Client.Subscriptions.DescribeAsync(Name, Cancel) is not null);
        await ActAsync(host, new ActOnSubscription { Verb = SubscriptionVerb.Pause });
        await AllLanesArePausedAsync();
        for (var i = 1; i <= 64; i++) await WriteAsync(host, "a", i);
        await ActAsync(host, new ActOnSubscription { Verb = SubscriptionVerb.Resume });
        await Eventually.HoldsAsync(
            async () => (await host.Client.Entities.Get<Copy>("a").DescribeAsync(Cancel))?.State.Numbers.Length > 36);
        await host.RestartAsync(crash: true);
        await Copies.AssertFinalAsync(host, "a", Enumerable.Range(1, 64));
    }

    [Fact]
    [SecondTier]
    public async Task An_event_that_fails_holds_only_its_key_until_it_is_retried()
    {
        var faults = new Faults();
        await using var host = await StartAsync(faults);
        faults.Add("a", 2);
        for (var i = 1; i <= 4; i++) await WriteAsync(host, "a", i);
        await WriteAsync(host, "b", 1);
        await Copies.UntilAsync(host, "b", [1]);
        var failed = await Copies.DeadLetterAsync(host, Name);
        Assert.Equal(("a", 2, 2L), (failed.Key, failed.Attempts, failed.Waiting));
        await WriteAsync(host, "a", 5);
        await Eventually.HoldsAsync(async () => (await DescribeAsync(host)).Failed is not [{ Waiting: 2 }]);
        Assert.Equal(3, Assert.Single((await DescribeAsync(host)).Failed).Waiting);
        await Copies.UntilAsync(host, "a", [1]);

        faults.Clear();
        await host.RestartAsync(crash: true);
        await ActAsync(host, new ActOnSubscription { Verb = SubscriptionVerb.Retry });
        await Copies.AssertFinalAsync(host, "a", [1, 2, 3, 4, 5]);
        Assert.Empty((await DescribeAsync(host)).Failed);
    }

    [Fact]
    public async Task An_event_is_handled_although_a_clock_has_put_it_into_the_future()
    {
        await using var database = new EventsOfTomorrow();
        await using var host = await StartAsync(database: database);
        await WriteAsync(host, "a", 1);
        await Copies.AssertFinalAsync(host, "a", [1]);
    }

    [Fact]
    public async Task An_outage_makes_no_dead_letters()
    {
        var faults = new Faults();
        await using var host = await StartAsync(faults);
        faults.Add("a", 1, new OutageException("The printer is off.", TimeSpan.FromMilliseconds(20)));
        for (var i = 1; i <= 2; i++) await WriteAsync(host, "a", i);
        await Eventually.HoldsAsync(() => faults.Count >= 4);
        var failed = Assert.Single((await DescribeAsync(host)).Failed);
        Assert.Equal(("The printer is off.", 0), (failed.Error, failed.Attempts));
        Assert.NotNull(failed.RetryAt);

        faults.Clear();
        await Copies.AssertFinalAsync(host, "a", [1, 2]);
    }

    [Fact]
    [SecondTier]
    public async Task A_skipped_event_has_no_effect_and_later_ones_do()
    {
        var faults = new Faults();
        await using var host = await StartAsync(faults);
        faults.Add("a", 2);
        for (var i = 1; i <= 3; i++) await WriteAsync(host, "a", i);
        var failed = await Copies.DeadLetterAsync(host, Name);
        var version = (await DescribeAsync(host)).Version;
        Assert.Equal(HttpStatusCode.Accepted, await SkipAsync("skip-1"));
        await Copies.UntilAsync(host, "a", [1, 3]);
        await WriteAsync(host, "a", 4);
        await Copies.AssertFinalAsync(host, "a", [1, 3, 4]);
        var refused = await Assert.ThrowsAsync<ActorsException>(()
            => ActAsync(host, new ActOnSubscription { Verb = SubscriptionVerb.Skip, EventId = failed.Id }));
        Assert.Equal(ActorsErrorCode.NotFound, refused.Code);

        // As after a lost reply.
        Assert.Equal(HttpStatusCode.Accepted, await SkipAsync("skip-1"));
        Assert.Equal(HttpStatusCode.PreconditionFailed, await SkipAsync("skip-2"));

        async Task<HttpStatusCode> SkipAsync(string key)
        {
            var path = $"/v1/subscriptions/{Name}/actions/skip";
            using var response = await host.Http.RequestAsync(
                HttpMethod.Post, path, new { @event = failed.Id }, ("Idempotency-Key", key), ("If-Match", $"\"{version}\""));
            return response.StatusCode;
        }
    }

    [Fact]
    [SecondTier]
    public async Task A_paused_subscription_waits_and_one_that_is_moved_back_has_no_effect_twice()
    {
        await using var host = await StartAsync();
        await WriteAsync(host, "a", 1);
        await Copies.UntilAsync(host, "a", [1]);
        await ActAsync(host, new ActOnSubscription { Verb = SubscriptionVerb.Pause, Reason = "maintenance" });
        await AllLanesArePausedAsync();
        await WriteAsync(host, "a", 2);

        // Between two reports, each lane has had a turn in which it could have read the event.
        await AllLanesArePausedAsync();
        await AllLanesArePausedAsync();
        var paused = await DescribeAsync(host);
        Assert.Equal((SubscriptionStatus.Paused, "maintenance", 1L), (paused.Status, paused.Reason, paused.Lag!.Events));
        await Copies.UntilAsync(host, "a", [1]);

        await ActAsync(host, new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = "" });
        await ActAsync(host, new ActOnSubscription { Verb = SubscriptionVerb.Resume });
        await Copies.UntilAsync(host, "a", [1, 2]);
        await WriteAsync(host, "a", 3);
        await Copies.AssertFinalAsync(host, "a", [1, 2, 3]);
    }

    private Task<ActorsTestHost> StartAsync(Faults? faults = null, IRecordDatabase? database = null) => ActorsTestHost.StartAsync(
        actors => actors.AddEntity<Note>().AddEntity<Copy>(),
        silo =>
        {
            if (database is not null) silo.Services.AddSingleton(database);
            silo.Services.AddSingleton<IIncomingGrainCallFilter>(_calls);
            silo.Services.AddSingleton(faults ?? new Faults());
            silo.Services.AddSubscriber<Copier>(Name, options => options.On<Note, Noted>().FromOldest().Attempts = 2);
        });

    private Task AllLanesArePausedAsync()
    {
        _calls.Clear();
        return AllLanesReportAsync((_, progress) => !progress.IsActive, "while paused");
    }

    private Task AllLanesReportAsync(Func<SyncLane, LaneProgress, bool> matches, string description)
    {
        return Eventually.HoldsAsync(() => CountLanes() == SubscriptionRules.Lanes, $"every lane has reported {description}");

        int CountLanes() => _calls.Answered<SyncLane, SubscriptionReply.Synced>()
            .Where(call => matches(call.Request, call.Reply.Lane))
            .DistinctBy(call => call.Request.Lane)
            .Count();
    }

    private static Task<NoteState> WriteAsync(ActorsTestHost host, string key, int number)
        => host.Client.Entities.Get<Note>(key).ExecuteAsync(new Write(number), cancellationToken: Cancel);

    private static Task<SubscriptionDescription> ActAsync(ActorsTestHost host, ActOnSubscription command) => host.Client.Subscriptions.ActAsync(Name, command, Cancel);

    private static async Task<SubscriptionDescription> DescribeAsync(ActorsTestHost host)
        => await host.Client.Subscriptions.DescribeAsync(Name, Cancel) ?? throw new InvalidOperationException("The subscription does not exist.");

    private sealed class EventsOfTomorrow() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        public override async Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        {
            var page = await base.ReadFeedAsync(after, filter, limit, cancellationToken);
            return page with { Events = [.. page.Events.Select(one => one with { At = one.At.AddDays(1) })] };
        }
    }
}

/// <summary>The events that <see cref="Copier"/> cannot handle.</summary>
public sealed class Faults
{
    private readonly ConcurrentDictionary<(string Key, int Number), Exception> _faults = [];
    private int _count;

    /// <summary>How long each event takes.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>How often one has failed.</summary>
    public int Count => Volatile.Read(ref _count);

    public void Add(string key, int number, Exception? exception = null)
        => _faults.TryAdd((key, number), exception ?? new InvalidOperationException($"{number} cannot be copied."));

    public void Clear() => _faults.Clear();

    public void Check(string key, int number)
    {
        if (!_faults.TryGetValue((key, number), out var exception)) return;
        Interlocked.Increment(ref _count);
        throw exception;
    }
}

/// <summary>Adds the number of each event to the copy of the same name.</summary>
public sealed class Copier(Faults faults) : ISubscriber
{
    public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
    {
        var noted = (Noted)context.Data;
        faults.Check(context.Event.Key, noted.Number);
        await Task.Delay(faults.Delay, cancellationToken);
        await context.SendAsync(context.Event.Key, new Append(noted.Number), cancellationToken);
    }
}

[Entity("note")]
public sealed class Note : Entity<NoteState>, IHandle<Write, NoteState>
{
    public HandlerResult<NoteState> Handle(Write command) => Update(new NoteState { Number = command.Number }, new NoteState { Number = command.Number }).Emit(new Noted(command.Number));
}

[Entity("copy")]
public sealed class Copy : Entity<CopyState>, IHandle<Append, CopyState>
{
    public HandlerResult<CopyState> Handle(Append command)
    {
        var next = new CopyState { Numbers = State.Numbers.Add(command.Number) };
        return Update(next, next);
    }
}

public sealed record Write(int Number) : ICommand<Note, NoteState>;

public sealed record Noted(int Number);

public sealed record NoteState
{
    public int Number { get; init; }
}

public sealed record Append(int Number) : ICommand<Copy, CopyState>;

public sealed record CopyState
{
    public ImmutableArray<int> Numbers { get; init; } = [];
}
