using Actors.Hosting;

namespace Actors.Tests.Hosting;

public sealed class ShutdownTimesTests
{
    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(30, 24, 26)]
    [InlineData(120, 100, 107)]
    [InlineData(3_600, 3_580, 3_587)]
    public void Work_gets_all_but_the_last_fifth_or_20_seconds(int timeout, int signal, int giveUp)
    {
        var times = ShutdownTimes.Of(TimeSpan.FromSeconds(timeout));

        Assert.Equal((signal, giveUp), (Math.Round(times.Signal.TotalSeconds), Math.Round(times.GiveUp.TotalSeconds)));
    }

    [Fact]
    public void Without_a_timeout_work_gets_as_long_as_a_timer_can_wait()
        => Assert.InRange(ShutdownTimes.Of(Timeout.InfiniteTimeSpan).GiveUp.TotalDays, 30, 49);
}
