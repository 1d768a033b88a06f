using Actors.Storage;
using Actors.Tests.Storage;

namespace Actors.Tests.Backups;

/// <summary>The places of records in a restored store. The number of databases is that of PostgreSQL. 0 means SQLite.</summary>
public sealed class QueueRestoreTests(SharedPostgres server)
{
    private const string Kind = "saga/mail";

    private static readonly DateTimeOffset LongAgo = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset FarAhead = new(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(0)]
    [SecondTierData(2)]
    public async Task A_restored_store_has_the_places_and_the_indexes_of_its_source(int databases)
    {
        using var source = await TestLocation.EmptyAsync(databases, server);
        using var target = await TestLocation.EmptyAsync(databases, server);
        QueuedRecord[] queued = [new("a", LongAgo, null), new("b", LongAgo.AddTicks(10), ""), new("c", LongAgo.AddDays(1), "é\t")];
        await using (var store = await source.OpenAsync())
        {
            foreach (var (key, readyAt, lane) in queued) await store.CommitAsync(Job(key) with { Place = new QueuePlace(readyAt, lane) });
        }

        source.BackUp();
        await target.RestoreAsync(source.Folder);

        var indexes = databases == 0
            ? "select sql from sqlite_schema where type = 'index' order by 1"
            : "select indexdef from pg_indexes where schemaname = 'actors' order by 1";
        Assert.Equal(await source.QueryAsync(indexes), await target.QueryAsync(indexes));
        await using var restored = await target.OpenAsync();
        var scanning = restored.Queue.Owners.Select(database => restored.Queue.ScanAsync(database, [new(Kind, Limit: 5)], Cancel));
        Assert.Equal(queued, (await Task.WhenAll(scanning)).SelectMany(answer => answer.Found[0]).OrderBy(record => record.ReadyAt));
    }

    [Theory]
    [InlineData(0)]
    [SecondTierData(1)]
    public async Task The_list_of_due_records_has_the_ready_ones_also_by_the_tags_of_0_7(int databases)
    {
        using var place = await TestLocation.EmptyAsync(databases, server);
        await using var store = await place.OpenAsync();
        var (now, tomorrow) = (DueChange.In(TimeSpan.Zero), DueChange.In(TimeSpan.FromDays(1)));
        RecordWrite[] writes =
        [
            Job("ready") with { Place = new QueuePlace(LongAgo, null) },
            Job("ready-and-due") with { Place = new QueuePlace(LongAgo.AddDays(1), "x"), Due = now },
            Job("old-ready") with { Tags = ["job", QueueTag(LongAgo.AddDays(2))], Due = tomorrow },
            Job("due") with { Due = now },
            Job("later") with { Place = new QueuePlace(FarAhead, null) },
            Job("old-later") with { Tags = ["job", QueueTag(FarAhead)], Due = now },
            Job("idle"),
        ];
        foreach (var write in writes) await store.CommitAsync(write);

        var due = Assert.Single(await store.FirstMember.CountDueAsync(Cancel));

        Assert.Equal(4, due.Count);
        Assert.Equal(["ready", "ready-and-due", "old-ready", "due"], due.First.Select(record => record.Key.Key));

        static string QueueTag(DateTimeOffset time) => $"\u0001queue/mail/{time.ToUnixTimeMilliseconds() * 1000:D16}a-lock";
    }

    private static RecordWrite Job(string key)
        => new() { Key = RecordKey.Create(Kind, key), Action = WriteAction.Insert, ExpectedVersion = 0, Status = "job-scheduled" };
}
