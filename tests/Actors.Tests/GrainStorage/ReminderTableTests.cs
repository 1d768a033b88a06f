using Actors.GrainStorage;
using Actors.Records;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing.Storage;

namespace Actors.Tests.GrainStorage;

public sealed class ReminderTableTests : IAsyncLifetime
{
    private static readonly DateTime Noon = new(2026, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    private readonly FaultyDatabase _faulty = new(new MemoryDatabase(TimeProvider.System), TimeProvider.System);
    private readonly RecordStore _store;
    private readonly ActorsReminderTable _table;

    public ReminderTableTests()
    {
        _store = new RecordStore([_faulty, new MemoryDatabase(TimeProvider.System), new MemoryDatabase(TimeProvider.System)], new RecordStoreOptions(), TimeProvider.System);
        _table = new ActorsReminderTable(new(_store), new GrainRecords(new(_store), TimeProvider.System));
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task A_reminder_is_found_as_it_was_registered_last()
    {
        var grain = GrainId.Create("cart", "a/b\nc{d}");
        Assert.Null(await _table.ReadRow(grain, "r"));
        var first = await _table.UpsertRow(Entry(grain, "r"));
        var second = await _table.UpsertRow(new ReminderEntry { GrainId = grain, ReminderName = "r", StartAt = Noon.AddDays(1), Period = TimeSpan.FromHours(7) });
        Assert.NotEqual(first, second);
        var read = (await _table.ReadRow(grain, "r"))!;
        Assert.Equal((grain, "r", Noon.AddDays(1), TimeSpan.FromHours(7), second), (read.GrainId, read.ReminderName, read.StartAt, read.Period, read.ETag));
        Assert.Equal(DateTimeKind.Utc, read.StartAt.Kind);
    }

    [Fact]
    public async Task Only_the_reminder_that_the_caller_knows_is_removed_and_it_stays_removed()
    {
        var grain = GrainId.Create("cart", "a");
        var old = await _table.UpsertRow(Entry(grain, "r"));
        var current = await _table.UpsertRow(Entry(grain, "r"));
        Assert.False(await _table.RemoveRow(grain, "r", old!));
        Assert.False(await _table.RemoveRow(grain, "r", "an ETag of another table"));
        Assert.NotNull(await _table.ReadRow(grain, "r"));
        Assert.True(await _table.RemoveRow(grain, "r", current!));
        Assert.False(await _table.RemoveRow(grain, "r", current!));
        Assert.Null(await _table.ReadRow(grain, "r"));
        Assert.Empty((await _table.ReadRows(grain)).Reminders);
        Assert.NotEqual(current, await _table.UpsertRow(Entry(grain, "r")));
    }

    [Fact]
    public async Task A_silo_reads_exactly_the_reminders_of_its_range()
    {
        var entries = Enumerable.Range(0, 2500).Select(i => Entry(GrainId.Create("cart", $"c-{i / 2}"), $"r-{i}")).ToList();
        await Task.WhenAll(entries.Select(entry => _table.UpsertRow(entry)));
        var hashes = entries.Select(entry => entry.GrainId.GetUniformHashCode()).Order().ToList();
        (uint Begin, uint End)[] ranges =
        [
            (0, 0), (0, uint.MaxValue), (uint.MaxValue, 0), (hashes[500], hashes[2000]), (hashes[2000], hashes[500]), (hashes[7], hashes[7]),
            (hashes[500] - 1, hashes[500]), (hashes[^1], hashes[0] - 1),
        ];
        foreach (var (begin, end) in ranges)
        {
            var expected = entries.Where(entry => In(entry.GrainId.GetUniformHashCode())).Select(entry => entry.ReminderName).Order();
            Assert.Equal(expected, (await _table.ReadRows(begin, end)).Reminders.Select(entry => entry.ReminderName).Order());

            // As Orleans defines it: without "begin" and with "end"; over the top if "begin" is not below "end".
            bool In(uint hash) => begin < end ? hash > begin && hash <= end : hash > begin || hash <= end;
        }

        Assert.Equal(["r-10", "r-11"], (await _table.ReadRows(GrainId.Create("cart", "c-5"))).Reminders.Select(entry => entry.ReminderName).Order());
        await _table.TestOnlyClearTable();
        Assert.Empty((await _table.ReadRows(0, 0)).Reminders);
    }

    [Fact]
    public async Task A_lost_reply_of_the_database_is_told_as_unknown_and_trying_again_helps()
    {
        var grains = Enumerable.Range(0, 20).Select(i => GrainId.Create("cart", $"{i}")).ToList();
        _faulty.OnCommit = _ => CommitFault.ThrowAfter;
        var outcomes = await Task.WhenAll(grains.Select(async grain => await Record.ExceptionAsync(() => _table.UpsertRow(Entry(grain, "r")))));
        Assert.All(outcomes.OfType<Exception>(), unknown => Assert.Equal(ActorsErrorCode.OutcomeUnknown, Assert.IsType<RecordFaultException>(unknown).Code));
        Assert.Contains(outcomes, outcome => outcome is not null);
        _faulty.OnCommit = _ => CommitFault.None;
        foreach (var grain in grains) Assert.Equal(await _table.UpsertRow(Entry(grain, "r")), (await _table.ReadRow(grain, "r"))!.ETag);
    }

    private static ReminderEntry Entry(GrainId grain, string name)
        => new() { GrainId = grain, ReminderName = name, StartAt = Noon, Period = TimeSpan.FromMinutes(1) };
}
