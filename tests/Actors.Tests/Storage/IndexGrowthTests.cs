using System.Globalization;
using Actors.Storage;
using Actors.Tests.Releases;
using Actors.Tests.Support;

namespace Actors.Tests.Storage;

/// <summary>Rows that come and go leave no space behind, although no tag, lane, time or key is used twice.</summary>
[SecondTier]
public sealed class IndexGrowthTests
{
    private const int Rows = 1000;
    private const int RoundsToSettle = 3;
    private const int Rounds = 8;

    private static readonly DateTimeOffset LongAgo = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task No_index_of_PostgreSQL_grows_over_rounds_of_rows_deletion_and_vacuum()
    {
        // A server of its own: a transaction in any other database would keep freed pages from being used again.
        await using var server = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(server is null, ServerBinaries.PostgresMissing);
        using var copy = new StoreCopy(await server.CreateDatabaseAsync("growth", Cancel));
        const string sizes = "select indexrelname || ' ' || pg_relation_size(indexrelid) / 8192 from pg_stat_user_indexes";

        Assert.Empty(await FindGrownAsync(copy, "vacuum record, record_tag, slot_floor", sizes));
    }

    [Fact]
    public async Task A_SQLite_file_does_not_grow_over_rounds_of_rows_and_deletion()
    {
        using var copy = new StoreCopy(postgres: null);

        Assert.Empty(await FindGrownAsync(copy, "pragma wal_checkpoint", "select 'file ' || page_count from pragma_page_count"));
    }

    /// <param name="copy">An empty store.</param>
    /// <param name="cleanUp">Runs after each round.</param>
    /// <param name="sizes">A query for texts with a name and a number of pages.</param>
    private static async Task<IEnumerable<string>> FindGrownAsync(StoreCopy copy, string cleanUp, string sizes)
    {
        await using var database = copy.CreateDatabase();
        await database.MigrateAsync(SlotRange.All, Cancel);
        List<Dictionary<string, int>> pages = [];
        for (var round = 0; round < Rounds; round++)
        {
            await PlayRoundAsync(database, round);
            await copy.QueryAsync(cleanUp);
            var rows = (await copy.QueryAsync(sizes)).Select(row => row.Split(' '));
            pages.Add(rows.ToDictionary(row => row[0], row => int.Parse(row[1], CultureInfo.InvariantCulture)));
        }

        // Steady growth would more than double a size. Chance splits a few pages.
        var (settled, last) = (pages[RoundsToSettle - 1], pages[^1]);
        var grown = last.Keys.Where(name => last[name] > (settled[name] * 1.25) + 4);
        return grown.Select(name => $"{name}: {string.Join(' ', pages.Select(round => round[name]))}");
    }

    private static async Task PlayRoundAsync(IRecordDatabase database, int round)
    {
        // Above the floors that the earlier rounds have left.
        var floor = round * 3;
        var inserts = Enumerable.Range(round * Rows, Rows).Select(number => new RecordWrite
        {
            Key = RecordKey.Create("saga/mail", $"{number:D8}"),
            Action = WriteAction.Insert,
            ExpectedVersion = floor,
            Status = "job-scheduled",
            Tags = [$"tag:order:{number:D32}", $"tag:{Guid.NewGuid()}", $"version:{number}"],
            Place = new QueuePlace(LongAgo.AddSeconds(number), $"lane-{number:D8}"),
            Start = number + 1,
        }).ToList();
        var ends = inserts.ConvertAll(write => Next(write) with { Status = "job-ended", Place = null, Due = DueChange.In(TimeSpan.Zero) });
        var deletes = ends.ConvertAll(write => Next(write) with { Action = WriteAction.Delete });
        foreach (var batch in new[] { inserts, ends, deletes })
        {
            Assert.All(await database.CommitAsync(batch), result => Assert.Equal(WriteResult.Committed, result));
        }

        static RecordWrite Next(RecordWrite write) => write with { Action = WriteAction.Update, ExpectedVersion = write.NewVersion };
    }
}
