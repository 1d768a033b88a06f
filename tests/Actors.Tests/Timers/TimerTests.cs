using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Feed;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Actors.Tests.Timers;

public sealed class TimerTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private ActorsTestHost _host = null!;
    private bool _lacksRing;

    public async ValueTask InitializeAsync() => _host = SchemaHandler.Watch(
        await ActorsTestHost.StartAsync(actors => _ = _lacksRing ? actors.AddEntity<MuteAlarm>() : actors.AddEntity<Alarm>()));

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_timer_fires_once_through_a_crash_and_a_lost_commit_and_a_cancelled_one_never()
    {
        foreach (var id in new[] { "plain", "reply", "change", "cancelled" }) await SendAsync(id, new SetAlarm("a", 3600, new Ring(id)));
        await SendAsync("cancelled", new StopAlarm("a"));
        await _host.RestartAsync(crash: true);
        _host.LoseReply("reply");
        _host.LoseChange("change");

        await _host.AdvanceAsync(Hour);
        await _host.AdvanceAsync(Hour);

        foreach (var id in new[] { "plain", "reply", "change" }) Assert.Equal([id], await RungAsync(id));
        Assert.Empty(await RungAsync("cancelled"));
    }

    [Fact]
    [SecondTier]
    public async Task A_timer_races_with_its_cancellation_and_either_fires_before_it_or_never()
    {
        await Task.WhenAll(Enumerable.Range(0, 200).Select(async i =>
        {
            await SendAsync($"r{i}", new SetAlarm("a", 0, new Ring("rung")));
            await Task.Delay(i, Cancel);
            await SendAsync($"r{i}", new StopAlarm("a"));
            var atCancellation = await RungAsync($"r{i}");
            await _host.SettleAsync(cancellationToken: Cancel);
            Assert.Equal(atCancellation, await RungAsync($"r{i}"));
            Assert.InRange(atCancellation.Count, 0, 1);
        }));
    }

    [Fact]
    public async Task A_timer_that_another_activation_has_set_fires()
    {
        await SendAsync("model", new SetAlarm("a", 3600, new Ring("foreign")));
        await SendAsync("stale", new Ring("own"));
        var store = _host.Services.GetRequiredService<RecordStore>();
        var model = (await store.ReadAsync(RecordKey.Create("entity/alarm", "model"), Cancel)).Record!;
        var stale = (await store.ReadAsync(RecordKey.Create("entity/alarm", "stale"), Cancel)).Record!;
        var write = new RecordWrite
        {
            Key = stale.Key,
            Action = WriteAction.Update,
            ExpectedVersion = stale.Version,
            State = model.State,
            Status = model.Status,
            Due = DueChange.In(Hour),
        };
        Assert.Equal(WriteResult.Committed, await store.CommitAsync(write));

        await _host.AdvanceAsync(Hour * 2);

        Assert.Equal(["foreign"], await RungAsync("stale"));
    }

    [Fact]
    [SecondTier]
    public async Task A_thousand_timers_of_one_entity_fire_in_their_order()
    {
        await SendAsync("many", new SetAlarms(1000));
        await _host.AdvanceAsync(Hour);
        Assert.Equal(Enumerable.Range(0, 1000).Select(i => $"t{i}"), await RungAsync("many"));
    }

    [Fact]
    [SecondTier]
    public async Task A_timer_whose_command_the_next_build_lacks_is_visible_and_fires_when_it_is_back()
    {
        await SendAsync("old", new SetAlarm("wake up", 3600, new Ring("late", Pin: "4711")));
        _lacksRing = true;
        await _host.RestartAsync();
        await _host.AdvanceAsync(Hour);

        var timers = await _host.Http.GetStringAsync(new Uri("/v1/entities/alarm/old/timers", UriKind.Relative), Cancel);
        Assert.Equal("unknown-command", (string?)JsonNode.Parse(timers)!["items"]![0]!["failure"]!["code"]);
        Assert.DoesNotContain("\"4711\"", timers, StringComparison.Ordinal);
        var problem = Assert.Single((await _host.Client.GetOverviewAsync(Cancel)).TimerProblems);
        Assert.Equal(("alarm", "old", "wake up", "unknown-command"), (problem.Type, problem.Id, problem.Timer, problem.Code));
        Assert.Equal(["timer-failed"], await EventsAsync());

        _lacksRing = false;
        await _host.RestartAsync();
        await _host.AdvanceAsync(Hour);
        Assert.Equal(["late"], await RungAsync("old"));
        Assert.Empty((await _host.Client.GetOverviewAsync(Cancel)).TimerProblems);
    }

    [Theory]
    [InlineData("throw", "handler-failed")]
    [InlineData("grow", "too-large")]
    public async Task A_timer_that_fails_changes_nothing_and_can_be_cancelled(string does, string code)
    {
        await SendAsync("broken", new SetAlarm("a", 0, new Ring("a", does)));
        await _host.SettleAsync(cancellationToken: Cancel);
        var entity = await _host.Client.Entities.Get<Alarm>("broken").DescribeAsync(Cancel);
        Assert.Equal((code, 0, 32), (entity!.Timers.Single().Failure!.Code, entity.State.Rung.Count, entity.Tags.Length));
        Assert.Equal(1, await _host.Client.Entities.CountAsync(new ListEntities { Type = "alarm", Tag = "actors:timer-failed" }, Cancel));

        Assert.Equal(HttpStatusCode.NoContent, await ActAsync("broken/timers/a/actions/cancel"));

        Assert.Equal(HttpStatusCode.NotFound, await ActAsync("broken/timers/a/actions/cancel"));
        Assert.Equal(["timer-failed", "timer-cancelled"], await EventsAsync());
    }

    [Fact]
    [SecondTier]
    public async Task The_failure_of_a_timer_is_stored_although_its_entity_is_full()
    {
        await SendAsync("full", new SetAlarm("a", 3600, new Ring("a", "throw")));
        for (var length = RecordWrite.StateBytesMax; length > 0; length /= 2)
        {
            var refusal = await Record.ExceptionAsync(() => SendAsync("full", new Ring(new string('x', length))));
            Assert.True(refusal is null or EntityRefusedException { Code: ActorsErrorCode.TooLarge }, $"{refusal}");
        }

        await _host.AdvanceAsync(Hour);

        Assert.Equal("full", Assert.Single((await _host.Client.GetOverviewAsync(Cancel)).TimerProblems).Id);
    }

    [Fact]
    [SecondTier]
    public async Task A_handler_that_blocks_does_not_hold_up_the_timers_of_other_entities()
    {
        await _host.DisposeAsync();
        _host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Alarm>(), silo => silo.Configure<SiloMessagingOptions>(options => options.ResponseTimeout = Hour));
        await SendAsync("blocked", new SetAlarm("a", 0, new Ring("blocked", "block")));
        try
        {
            for (var round = 0; round < 3; round++)
            {
                await SendAsync("free", new SetAlarm("a", 0, new Ring("free")));
                await Eventually.HoldsAsync(async () => (await RungAsync("free")).Count > round);
            }
        }
        finally
        {
            Alarm.Gate.Set();
        }

        await Eventually.HoldsAsync(async () => (await RungAsync("blocked")).Count == 1);
    }

    [Fact]
    public async Task An_operator_retries_a_failed_timer_but_not_a_pending_one()
    {
        await SendAsync("fixed", new SetAlarm("a", 0, new Ring("a", "throw")));
        await SendAsync("fixed", new SetAlarm("b", 1e6, new Ring("b")));
        for (var attempt = 0; attempt < 10; attempt++) await _host.AdvanceAsync(Hour);
        await SendAsync("fixed", new SetLife(null, Repairs: true));

        Assert.Equal(HttpStatusCode.NoContent, await ActAsync("fixed/timers/a/actions/retry"));

        Assert.Equal(["a"], await RungAsync("fixed"));
        Assert.Equal(HttpStatusCode.BadRequest, await ActAsync("fixed/timers/b/actions/retry"));
        Assert.Equal(HttpStatusCode.NotFound, await ActAsync("fixed/timers/b/actions/explode"));
    }

    [Fact]
    public async Task A_repeated_cancellation_leaves_a_later_timer_of_the_same_name()
    {
        var cancel = new ActOnTimer("a", TimerVerb.Cancel) { RequestId = "once" };
        await SendAsync("twice", new SetAlarm("a", 3600, new Ring("first")));
        await _host.Client.Entities.ActOnTimerAsync("alarm", "twice", cancel, Cancel);
        await SendAsync("twice", new SetAlarm("a", 3600, new Ring("second")));

        await _host.Client.Entities.ActOnTimerAsync("alarm", "twice", cancel, Cancel);

        await _host.AdvanceAsync(Hour);
        Assert.Equal(["second"], await RungAsync("twice"));
    }

    private Task<int> SendAsync(string id, ICommand<Alarm, int> command)
        => _host.Client.Entities.Get<Alarm>(id).ExecuteAsync(command, cancellationToken: Cancel);

    private async Task<IReadOnlyList<string>> RungAsync(string id)
        => (await _host.Client.Entities.Get<Alarm>(id).DescribeAsync(Cancel))!.State.Rung;

    private async Task<IEnumerable<string>> EventsAsync()
        => (await _host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = "entity/alarm" }, Cancel)).Events.Select(one => one.Type);

    private async Task<HttpStatusCode> ActAsync(string path)
    {
        using var response = await _host.Http.PostAsJsonAsync($"/v1/entities/alarm/{path}", new { reason = "test" }, Cancel);
        return response.StatusCode;
    }

    /// <summary>The next build of <see cref="Alarm"/>.</summary>
    [Entity("alarm")]
    public sealed class MuteAlarm : Entity<AlarmState>, IHandle<Mute, int>
    {
        public HandlerResult<int> Handle(Mute command) => Reply(0);
    }

    public sealed record Mute : ICommand<MuteAlarm, int>;
}
