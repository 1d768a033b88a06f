using Actors.Commands;
using Actors.Feed;
using Actors.Storage;
using Actors.Sweeping;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Timers;

/// <summary>The clock stands still and never reaches the first sweep, so only alarms can fire the timers.</summary>
public sealed class DueAlarmTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private ActorsTestHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(
        actors => actors.AddEntity<Alarm>(),
        silo =>
        {
            silo.Configuration["Actors:Sweeping:Period"] = "00:01:00";
            silo.Services.AddSingleton<TimeProvider>(_time);
        });

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task Timers_that_are_near_fire_at_their_time_and_a_cancelled_one_never()
    {
        await SendAsync(new SetAlarm("third", 3, new Ring("third")));
        await SendAsync(new SetAlarm("cancelled", 1, new Ring("cancelled")));
        await SendAsync(new SetAlarm("second", 2, new Ring("second", Does: "refuse")));
        await SendAsync(new StopAlarm("cancelled"));

        await Eventually.StepAsync(async () => (await EventsAsync()).Count > 0, () => PassAsync(until: 2));
        Assert.Empty(await RungAsync());
        await Eventually.StepAsync(async () => (await RungAsync()).Count > 0, () => PassAsync(until: 3));

        Assert.Equal(["third"], await RungAsync());
        Assert.Equal(("timer-refused", null), (await EventsAsync()).Select(one => (one.Type, one.By)).Single());
    }

    [Fact]
    public async Task A_sweep_wakes_an_entity_early_without_a_write_and_its_timer_fires_at_its_time()
    {
        await SendAsync(new SetAlarm("a", 5, new Ring("a")));
        await _host.RestartAsync();
        var version = await VersionAsync();

        await _host.Grains.GetGrain<ISweeperGrain>(0).SweepAsync(Cancel);
        Assert.Equal(version, await VersionAsync());
        await Eventually.StepAsync(async () => await VersionAsync() > version, () => PassAsync(until: 5));

        Assert.Equal(["a"], await RungAsync());
    }

    private Task PassAsync(int until)
    {
        _time.SetUtcNow(_time.Start.AddSeconds(until));
        return Task.Delay(10, Cancel);
    }

    private Task<int> SendAsync(ICommand<Alarm, int> command)
        => _host.Client.Entities.Get<Alarm>("one").ExecuteAsync(command, cancellationToken: Cancel);

    private async Task<IReadOnlyList<string>> RungAsync()
        => (await _host.Client.Entities.Get<Alarm>("one").DescribeAsync(Cancel))!.State.Rung;

    private async Task<IReadOnlyList<FeedEvent>> EventsAsync()
        => (await _host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = "entity/alarm" }, Cancel)).Events;

    private async Task<long> VersionAsync()
    {
        var row = await _host.Services.GetRequiredService<RecordStore>().ReadAsync(RecordKey.Create("entity/alarm", "one"), Cancel);
        return row.Record!.Version;
    }
}
