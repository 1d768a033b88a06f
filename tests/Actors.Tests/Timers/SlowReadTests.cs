using Actors.Entities;
using Actors.Records;
using Actors.Storage;
using Actors.Tests.Records;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Timers;

/// <summary>An activation's clock lags by the time that the answer to its first read has taken.</summary>
public sealed class SlowReadTests
{
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(6);

    [Theory]
    [InlineData(true, 0.95, 0)]
    [InlineData(false, 0.95, 0.95)]
    [InlineData(false, 3600, 1)]
    public async Task A_timer_and_a_time_to_live_never_end_early_and_are_late_by_a_second_at_most(
        bool isAnswerSlow, double seconds, double lateSeconds)
    {
        var time = new FakeTimeProvider();
        await using var bench = new CellBench(databaseTime: time);
        await bench.StartAsync();
        bench.OnRead(hasRead => time.Advance(TimeSpan.FromSeconds(hasRead == isAnswerSlow ? seconds : 0)));
        var cell = new RecordCell<EntityState>(CellBench.Key, new StoreRecords(bench.Store), EntityState.Type, time, _ => { });
        await cell.LoadAsync(TestContext.Current.CancellationToken);
        var end = time.GetUtcNow() + Delay + TimeSpan.FromSeconds(lateSeconds);

        Assert.Equal(end, Execute(new SetAlarm("a", Delay.TotalSeconds, new Ring("a")), cell.Now).Timers![0].DueAt);
        Assert.Equal(end, Execute(new SetLife(Delay.TotalSeconds), cell.Now).ExpiresAt);
        Assert.Equal(end, Execute(new StopAlarm("a"), cell.Now, new EntityLifetime(Delay, Sliding: false)).ExpiresAt);
    }

    private static EntityState Execute(object command, Moment now, EntityLifetime lifetime = default)
    {
        var type = EntityTypeReader.Read(typeof(Alarm), new EntityOptions(), [])!;
        var read = type.Read(WireNames.Of(command.GetType()), ActorsJson.WriteRequest(command), out _)!;
        return EntityMachine.Execute(default, new EntityRequest { Id = "a", Command = read, Lifetime = lifetime }, now).Next!;
    }
}
