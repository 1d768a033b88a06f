using Actors.Storage;

namespace Actors.Tests.Hosting;

public sealed class TimerGridTests
{
    // Several assemblies compile this class, so its name is ambiguous here.
    private static readonly Func<TimeSpan, long, TimeSpan> Align = typeof(RecordStore).Assembly.GetType("Actors.Hosting.TimerGrid")!
        .GetMethod(nameof(Align), System.Reflection.BindingFlags.Static | System.Reflection.BindingFlags.NonPublic)!
        .CreateDelegate<Func<TimeSpan, long, TimeSpan>>();

    [Theory]
    [InlineData(250, 10_003, 247)]
    [InlineData(250, 10_124, 126)]
    [InlineData(250, 10_125, 375)]
    [InlineData(1_000, 10_000, 1_000)]
    [InlineData(60_000, 10_249, 60_001)]
    [InlineData(249, 10_003, 249)]
    [InlineData(0, 10_003, 0)]
    [InlineData(-1, 10_003, -1)]
    public void A_long_wait_ends_at_the_nearest_quarter_of_a_second_and_others_stay(int wait, long now, int expected)
        => Assert.Equal(TimeSpan.FromMilliseconds(expected), Align(TimeSpan.FromMilliseconds(wait), now));
}
