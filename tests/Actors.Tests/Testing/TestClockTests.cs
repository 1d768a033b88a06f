using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Testing;

public sealed class TestClockTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly TestClock _clock = new();

    [Fact]
    public void Both_of_its_readings_move()
    {
        var (now, timestamp) = (_clock.GetUtcNow(), _clock.GetTimestamp());
        _clock.Advance(25 * Hour);
        Assert.InRange(_clock.GetUtcNow() - now, 25 * Hour, 26 * Hour);
        Assert.InRange(_clock.GetElapsedTime(timestamp), 25 * Hour, 26 * Hour);
        Assert.Throws<ArgumentOutOfRangeException>(() => _clock.Advance(-Hour));
    }

    [Fact]
    public async Task A_delay_ends_when_its_time_has_passed_by_either_way()
    {
        var delay = Task.Delay(Hour, _clock, Cancel);
        _clock.Advance(Hour / 2);
        await Task.Delay(50, Cancel);
        Assert.False(delay.IsCompleted);
        _clock.Advance((Hour / 2) - TimeSpan.FromMilliseconds(100));
        await delay.WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    [Fact]
    public async Task A_periodic_timer_ticks_once_for_a_long_jump_and_then_as_before()
    {
        var ticks = 0;
        await using var timer = _clock.CreateTimer(_ => Interlocked.Increment(ref ticks), null, Hour, Hour);
        for (var expected = 1; expected <= 3; expected++)
        {
            _clock.Advance(5 * Hour);
            await Eventually.HoldsAsync(() => Volatile.Read(ref ticks) >= expected);
            await Task.Delay(20, Cancel);
            Assert.Equal(expected, ticks);
        }
    }

    [Fact]
    public async Task A_timer_that_was_changed_or_disposed_of_does_not_tick()
    {
        var ticks = 0;
        var stopped = _clock.CreateTimer(_ => Interlocked.Increment(ref ticks), null, Hour, Hour);
        await using var postponed = _clock.CreateTimer(_ => Interlocked.Increment(ref ticks), null, Hour, Hour);
        await stopped.DisposeAsync();
        Assert.False(stopped.Change(Hour, Hour));
        Assert.True(postponed.Change(10 * Hour, Hour));
        _clock.Advance(2 * Hour);
        await Task.Delay(50, Cancel);
        Assert.Equal(0, ticks);
    }
}
