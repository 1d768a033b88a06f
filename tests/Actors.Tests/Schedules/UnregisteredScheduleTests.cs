using Actors.Entities.Counters;
using Actors.Schedules;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Schedules;

/// <summary>A schedule whose <c>AddSchedule</c> the next build lacks.</summary>
public sealed class UnregisteredScheduleTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Schedule Billing = new(ScheduleTarget.Send("bills", new Counter.Add(1))) { Interval = Hour };

    private ActorsTestHost _host = null!;
    private bool _registers = true;

    private ScheduleClient Schedules => _host.Client.Schedules;

    public async ValueTask InitializeAsync()
    {
        _host = await ActorsTestHost.StartAsync(actors => _ = _registers ? actors.AddSchedule("billing", Billing) : actors);
        await _host.SettleAsync(cancellationToken: Cancel);
        _registers = false;
        await _host.RestartAsync();
        for (var hour = 0; hour < 3; hour++) await _host.AdvanceAsync(Hour);
        await _host.SettleAsync(cancellationToken: Cancel);
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task It_is_kept_and_shown_and_does_not_run()
    {
        var billing = await DescribeAsync();

        Assert.True(billing.IsOrphaned);
        Assert.Empty(billing.Runs);
        Assert.Empty(billing.Next);
    }

    [Fact]
    public async Task When_its_registration_returns_the_gap_counts_as_downtime()
    {
        _registers = true;

        await _host.RestartAsync();

        var billing = await Eventually.ReadAsync(DescribeAsync, found => found.Runs is [{ Status: ScheduleRunStatus.Done }]);
        Assert.Equal(2, billing.Runs[0].Missed);
    }

    [Fact]
    public async Task A_put_lets_it_run_without_a_registration()
    {
        await Schedules.PutAsync("billing", Billing, Cancel);

        await Eventually.ReadAsync(DescribeAsync, found => found.Runs is [{ Status: ScheduleRunStatus.Done }]);
    }

    private async Task<ScheduleDescription> DescribeAsync() => (await Schedules.DescribeAsync("billing", Cancel))!;
}
