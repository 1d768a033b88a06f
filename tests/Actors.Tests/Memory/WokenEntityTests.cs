using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Memory;

/// <summary>An entity leaves memory soon after a wake-up, unless it is busy.</summary>
public sealed class WokenEntityTests : IAsyncLifetime
{
    private ActorsTestHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Alarm>());

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task Entities_that_only_timers_use_leave_and_busy_ones_keep_their_activations()
    {
        var ring = new Ring(NextSeconds: 0, Sends: false);
        await SetAsync("once", ring);
        await SetAsync("hourly", ring with { NextSeconds = 3600 });
        await SetAsync("sender", ring with { Sends = true });
        await SetAsync("ticking", ring with { NextSeconds = 30 });
        await SetAsync("called-meanwhile", ring);
        await _host.RestartAsync();
        await SetAsync("called-long-ago", ring);
        await _host.AdvanceAsync(TimeSpan.FromSeconds(110));
        await Entity("called-meanwhile").DescribeAsync(cancellationToken: Cancel);

        await _host.AdvanceAsync(TimeSpan.FromSeconds(11));
        await _host.SettleAsync(cancellationToken: Cancel);

        // Nothing else activates the busy ones within these 25 s, so they have never left.
        string[] idle = ["once", "hourly", "sender", "called-long-ago"];
        for (var second = 0; second < 5; second++) await _host.AdvanceAsync(TimeSpan.FromSeconds(1));
        var steps = 0;
        await Eventually.StepAsync(
            async () => !(await ActiveAsync()).Overlaps(idle),
            () => ++steps <= 20 ? _host.AdvanceAsync(TimeSpan.FromSeconds(1)) : Task.CompletedTask);
        Assert.Superset(new HashSet<string> { "ticking", "called-meanwhile" }, await ActiveAsync());
        foreach (var id in idle) Assert.Equal(1, (await Entity(id).DescribeAsync(cancellationToken: Cancel))?.State.Rings);
        Assert.Equal(1, (await _host.Client.Entities.Get<Counter>("rings").DescribeAsync(cancellationToken: Cancel))?.State.Value);
    }

    private EntityHandle<Alarm> Entity(string id) => _host.Client.Entities.Get<Alarm>(id);

    private Task SetAsync(string id, Ring ring) => Entity(id).ExecuteAsync(new Arm(ring), cancellationToken: Cancel);

    private async Task<HashSet<string>> ActiveAsync()
    {
        var all = await _host.Grains.GetGrain<IManagementGrain>(0).GetDetailedGrainStatistics();
        return [.. all.Select(activation => activation.GrainId.Key.ToString()!.Split('/')[^1])];
    }

    public sealed record AlarmState
    {
        public int Rings { get; init; }
    }

    public sealed record Arm(Ring Ring) : ICommand<Alarm>;

    public sealed record Ring(int NextSeconds, bool Sends) : ICommand<Alarm>;

    [Entity("woken-alarm")]
    public sealed class Alarm : Entity<AlarmState>, IHandle<Arm>, IHandle<Ring>
    {
        public HandlerResult Handle(Arm command) => Update(State).Schedule("ring", TimeSpan.FromMinutes(2), command.Ring);

        public HandlerResult Handle(Ring command)
        {
            var rung = Update(State with { Rings = State.Rings + 1 });
            if (command.Sends) return rung.Send<Counter>("rings", new Counter.Add(1));
            return command.NextSeconds == 0 ? rung : rung.Schedule("ring", TimeSpan.FromSeconds(command.NextSeconds), command);
        }
    }
}
