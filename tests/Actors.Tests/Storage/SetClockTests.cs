using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Storage.Sqlite;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Storage;

/// <summary>Databases that go by the machine's clock, while somebody sets it.</summary>
public sealed class SetClockTests : IDisposable
{
    private static readonly RecordKey Key = RecordKey.Create("entity/thing", "a");

    private readonly TempFolder _folder = new();
    private readonly SetClock _time = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [SagaScenario(42)]
    public async Task What_is_due_soon_is_not_delayed_by_a_clock_that_is_set_back(bool sqlite)
    {
        await using var database = await OpenAsync(sqlite);
        await database.CommitAsync([Insert() with { Due = DueChange.In(TimeSpan.FromSeconds(5)) }]);

        _time.Offset = TimeSpan.FromHours(-1);

        _time.Advance(TimeSpan.FromSeconds(11));
        Assert.Single(await database.ScanDueAsync(SlotRange.All, 10, Cancel));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_receipt_is_not_lost_to_a_clock_that_is_set_forward(bool sqlite)
    {
        await using var database = await OpenAsync(sqlite);
        await database.CommitAsync([Insert() with { Receipts = [new NewReceipt("first", Guid.NewGuid(), "{}", TimeSpan.FromDays(1))] }]);

        _time.Offset = TimeSpan.FromHours(25);

        _time.Advance(TimeSpan.FromMinutes(10));
        await database.PurgeAsync(TimeSpan.FromDays(7), Cancel);
        Assert.NotNull((await database.ReadReceiptsAsync(Key, ["first"], Cancel)).Receipt);
    }

    [Fact]
    public void The_clock_agrees_with_the_machines_again_after_a_while()
    {
        var clock = new SlewingTimeProvider(_time);
        _time.Offset = TimeSpan.FromHours(-1);
        _time.Advance(TimeSpan.FromMinutes(119));
        Assert.True(clock.GetUtcNow() > _time.GetUtcNow());
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(_time.GetUtcNow(), clock.GetUtcNow());

        _time.Offset = TimeSpan.Zero;
        _time.Advance(TimeSpan.FromSeconds(59));
        Assert.True(clock.GetUtcNow() < _time.GetUtcNow());
        _time.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(_time.GetUtcNow(), clock.GetUtcNow());
    }

    private static RecordWrite Insert() => new() { Key = Key, Action = WriteAction.Insert, ExpectedVersion = 0, State = "{}" };

    private async Task<IRecordDatabase> OpenAsync(bool sqlite)
    {
        IRecordDatabase database = sqlite
            ? new SqliteDatabase(new SqliteStorageOptions { Path = _folder.Combine("actors.db") }, _time)
            : new MemoryDatabase(_time);
        await database.MigrateAsync(SlotRange.All, Cancel);
        return database;
    }

    private sealed class SetClock : FakeTimeProvider
    {
        internal TimeSpan Offset { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;

        public override long GetTimestamp() => base.GetUtcNow().Ticks;
    }
}
