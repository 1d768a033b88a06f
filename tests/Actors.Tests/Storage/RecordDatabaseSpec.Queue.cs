using Actors.Storage;

namespace Actors.Tests.Storage;

public abstract partial class RecordDatabaseSpec
{
    private static readonly DateTimeOffset LongAgo = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly QueueScan Front = new(Kind, Limit: 100);

    [Fact]
    public async Task A_queue_scan_finds_the_ready_records_of_its_kind_by_time_and_key()
    {
        var other = Insert(RecordKey.Create("entity/other", "a")) with { Place = PlaceAt(0) };
        var later = Insert(Key("later")) with { Place = new QueuePlace(DateTimeOffset.UtcNow.AddHours(1), "x") };
        await CommitAsync(Queued("😀", 1), Queued("\uFFFD", 1), Queued("B", 1, "x"), Queued("a", 2), Queued("z", 0), other, later);
        await CommitAsync(Insert(Key("plain")));

        var found = await ScanQueueAsync(Front, Front with { Limit = 2 }, Front with { Kind = "entity/none" }, Front with { Lane = "x" });

        Assert.Equal(["z B \uFFFD 😀 a", "z B", "", "B"], found);
        Assert.Equal((5, 1), await Store.Queue.CountAsync(0, Kind, Cancel));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    public async Task A_queue_scan_continues_strictly_after_a_position(string? lane)
    {
        await CommitAsync(Queued("c", 0, lane), Queued("a", 1, lane), Queued("b", 1, lane), Queued("0", 2, lane));

        var found = await ScanQueueAsync(After(1, ""), After(1, "a"), After(1, "b"), After(2, "0"), After(3, ""));

        Assert.Equal(["a b 0", "b 0", "0", "", ""], found);

        QueueScan After(int second, string key) => Front with { Lane = lane, After = new(LongAgo.AddSeconds(second), key) };
    }

    [Fact]
    public async Task Each_queue_scan_selects_or_skips_its_own_lanes()
    {
        const string odd = "\"é\\,{😀}";
        await CommitAsync(Queued("none", 0), Queued("empty", 1, ""), Queued("odd", 2, odd), Queued("x1", 3, "x"), Queued("x2", 4, "x"));

        var found = await ScanQueueAsync(
            Front with { Lane = "" },
            Front with { Lane = "x", SkippedLanes = ["x"] },
            Front with { SkippedLanes = ["", odd], Limit = 2 },
            Front with { SkippedLanes = [.. Enumerable.Range(0, 1000).Select(number => $"{number}"), "x"] });

        Assert.Equal(["empty", "x1 x2", "none x1", "none empty odd"], found);
    }

    [Fact]
    public async Task Hundreds_of_queue_scans_are_answered_in_their_order()
    {
        string[] names = [.. Enumerable.Range(0, 300).Select(number => $"{number}")];
        await CommitAsync([.. names.Select(name => Queued(name, 0, lane: name))]);

        Assert.Equal(names, await ScanQueueAsync([.. names.Select(name => Front with { Lane = name })]));
    }

    [Fact]
    public async Task A_place_is_stored_in_whole_microseconds_with_its_lane()
    {
        var lane = new string('é', 256);
        await CommitAsync(Insert(Key("a")) with { Place = new QueuePlace(LongAgo.AddTicks(19).ToOffset(TimeSpan.FromHours(2)), lane) });

        var answer = await Store.Queue.ScanAsync(0, [Front], Cancel);

        Assert.Equal(new QueuedRecord("a", LongAgo.AddTicks(10), lane), Assert.Single(answer.Found[0]));
    }

    [Fact]
    public async Task A_lane_that_is_too_long_is_refused()
        => await Assert.ThrowsAsync<ArgumentException>(() => Store.CommitAsync(Queued("a", 0, new string('é', 257))));

    [Fact]
    public async Task A_queue_scan_that_finds_nothing_has_the_clock_of_the_database()
    {
        var before = await ReadAsync(Key("a"));
        var answer = await Store.Queue.ScanAsync(0, [Front], Cancel);
        var after = await ReadAsync(Key("a"));

        Assert.InRange(answer.Now, before.Now, after.Now);
    }

    [Fact]
    public async Task A_write_sets_or_clears_the_place_unless_it_keeps_the_facets_whatever_its_batch_has()
    {
        (Func<RecordKey, RecordWrite> Write, QueuePlace? Then)[] changes =
        [
            (key => Update(key, 1) with { KeepsFacets = true }, PlaceAt(1, "old")),
            (key => Update(key, 1) with { KeepsFacets = true, Due = DueChange.Never, Place = PlaceAt(9) }, PlaceAt(1, "old")),
            (key => Update(key, 1), null),
            (key => Update(key, 1) with { Place = PlaceAt(2, "old") }, PlaceAt(2, "old")),
            (key => Update(key, 1) with { Place = PlaceAt(1) }, PlaceAt(1)),
            (key => Delete(key, 1), null),
        ];

        // Each bit of a batch's number stands for one change.
        for (var batch = 1; batch < 1 << changes.Length; batch++)
        {
            var kind = $"entity/batch{batch}";
            var chosen = changes.Where((_, bit) => (batch >> bit) % 2 == 1)
                .Select((change, index) => (Key: RecordKey.Create(kind, $"{index}"), change.Write, change.Then))
                .ToList();
            await Database.CommitAsync([.. chosen.Select(one => Insert(one.Key) with { Place = PlaceAt(1, "old") })]);
            await Database.CommitAsync([.. chosen.Select(one => one.Write(one.Key))]);

            var found = (await Store.Queue.ScanAsync(0, [Front with { Kind = kind }], Cancel)).Found[0];
            var places = found.ToDictionary(record => record.Key, record => (QueuePlace?)new QueuePlace(record.ReadyAt, record.Lane));
            Assert.Equal(chosen.Select(one => one.Then), chosen.Select(one => places.GetValueOrDefault(one.Key.Key)));
        }
    }

    [Fact]
    public async Task A_due_record_has_the_status_and_the_tags_of_its_row()
    {
        await CommitAsync(Insert(Key("a")) with { Status = "job-running", Tags = ["x", "é"], Due = DueChange.In(TimeSpan.Zero) });

        var due = Assert.Single(await Database.ScanDueAsync(SlotRange.All, 10, Cancel));

        Assert.Equal("job-running x é", $"{due.Status} {string.Join(' ', due.Tags)}");
    }

    private static QueuePlace PlaceAt(int second, string? lane = null) => new(LongAgo.AddSeconds(second), lane);

    private static RecordWrite Queued(string key, int second, string? lane = null)
        => Insert(Key(key)) with { Place = PlaceAt(second, lane) };

    /// <summary>Returns the keys that each scan has found, as one text.</summary>
    private async Task<string[]> ScanQueueAsync(params QueueScan[] scans)
    {
        var answer = await Store.Queue.ScanAsync(0, scans, Cancel);
        return [.. answer.Found.Select(found => string.Join(' ', found.Select(record => record.Key)))];
    }
}
