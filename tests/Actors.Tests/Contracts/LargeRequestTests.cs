using Actors.Contracts;
using Actors.Entities;
using Actors.Testing;
using Actors.Tests.Support;
using Actors.Tests.Timers;

namespace Actors.Tests.Contracts;

/// <summary>A limit is checked before the work. Allocations measure the work, because they do not depend on the machine.</summary>
public sealed class LargeRequestTests(LargeRequestTests.AlarmHost shared) : IClassFixture<LargeRequestTests.AlarmHost>
{
    private const int Megabyte = 1024 * 1024;

    [Theory]
    [InlineData(1, 20 * Megabyte)]
    [InlineData(20_000, 1024)]
    public void Writing_stops_at_the_limit(int count, int length)
    {
        var request = new Lines([.. Enumerable.Repeat(new string('"', length), count)]);
        var before = GC.GetAllocatedBytesForCurrentThread();

        var refusal = Assert.Throws<ActorsException>(() => RequestJson.Write(request));

        Assert.Equal(ActorsErrorCode.TooLarge, refusal.Code);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10 * Megabyte);
    }

    [Fact]
    public async Task A_command_has_up_to_2_MiB()
    {
        var alarm = shared.Host.Client.Entities.Get<Alarm>("large");
        var room = (2 * Megabyte) - ActorsJson.WriteRequest(new Ring("", "reply")).Length;

        Assert.Equal(0, await alarm.ExecuteAsync(new Ring(new string('x', room), "reply"), cancellationToken: Cancel));

        var refusal = await Assert.ThrowsAsync<ActorsException>(
            () => alarm.ExecuteAsync(new Ring(new string('x', room + 1), "reply"), cancellationToken: Cancel));
        Assert.Equal(ActorsErrorCode.TooLarge, refusal.Code);
    }

    [Fact]
    public async Task A_large_text_of_JSON_is_not_sent()
    {
        var json = $$"""{"note":"{{new string('x', 10 * Megabyte)}}","does":"reply"}""";

        var refusal = await Assert.ThrowsAnyAsync<ActorsException>(
            () => shared.Host.Client.Entities.ExecuteAsync("alarm", "text", "ring", json, cancellationToken: Cancel));

        Assert.Equal(ActorsErrorCode.TooLarge, refusal.Code);
    }

    [Fact]
    public async Task Timers_are_counted_before_they_are_written()
    {
        var alarm = shared.Host.Client.Entities.Get<Alarm>("many");

        var refusal = await Assert.ThrowsAsync<EntityRefusedException>(
            () => alarm.ExecuteAsync(new SetAlarms(100_000), cancellationToken: Cancel));

        Assert.Equal(ActorsErrorCode.TooManyTimers, refusal.Code);
    }

    public sealed record Lines(string[] Items);

    public sealed class AlarmHost : SharedHost
    {
        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(actors => actors.AddEntity<Alarm>());
    }
}
