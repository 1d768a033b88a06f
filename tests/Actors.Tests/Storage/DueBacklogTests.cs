using System.Globalization;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Support;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>PostgreSQL's scan reads few rows of each slot, and must still find the earliest of all.</summary>
[SecondTier]
public sealed class DueBacklogTests(SharedPostgres postgres)
{
    private const int Limit = 50;

    private static readonly SlotRange Range = new(0, 15);

    [Fact]
    public async Task A_scan_of_a_backlog_reads_few_more_rows_than_it_returns()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using (var silo = await OnPostgresAsync(address))
        {
            await StoreAsync(silo, address, SpreadKeys(2000));
            Assert.Equal(Limit, (await ScanAsync(silo)).Count);
        }

        // The sessions of the server hand their counts in when they end.
        const string others = "select count(*) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()";
        await Eventually.HoldsAsync(async () => await SqlAsync(address, others) == "0");
        var read = await SqlAsync(address, "select idx_tup_read from pg_stat_user_indexes where indexrelname = 'record_due'");
        Assert.InRange(long.Parse(read, CultureInfo.InvariantCulture), Limit, 6 * Limit);
    }

    [Theory]
    [InlineData(30, 0)]
    [InlineData(30, 500)]
    [InlineData(80, 500)]
    public async Task A_scan_finds_the_earliest_records_although_they_share_a_slot(int crowded, int later)
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        var database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = address });
        await using var silo = await OfAsync(TimeProvider.System, database);
        var tag = SpreadKeys(1).Single().Key;
        RecordKey[] keys = [.. Enumerable.Range(0, crowded).Select(number => Key($"{{{tag}}}{number}")), .. SpreadKeys(later)];
        await StoreAsync(silo, address, keys);

        var shared = await ScanAsync(silo);
        var alone = await database.ScanDueAsync(Range, Limit, Cancel);

        Assert.Equal(keys.Take(Limit), shared.Select(record => record.Key));
        Assert.Equal(keys.Take(Limit), alone.Select(record => record.Key));
    }

    private static IEnumerable<RecordKey> SpreadKeys(int count)
        => Enumerable.Range(0, int.MaxValue).Select(number => Key($"k{number}")).Where(key => Range.Contains(key.Slot)).Take(count);

    /// <summary>Each record became due a second after the one before.</summary>
    private static async Task StoreAsync(OpenStore silo, string address, IEnumerable<RecordKey> keys)
    {
        var results = await Task.WhenAll(keys.Select((key, place) => silo.Store.CommitAsync(new RecordWrite
        {
            Key = key,
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            State = $"{place}",
        })));
        Assert.All(results, result => Assert.Equal(WriteResult.Committed, result));

        // A write cannot set a due time in the past.
        await SqlAsync(address, "update actors.record set due_at = now() - interval '1 day' + state::int * interval '1 s'");
    }

    private static Task<IReadOnlyList<DueRecord>> ScanAsync(OpenStore silo)
        => Assert.Single(silo.Store.ScanDue(Range, Limit, Cancel)).WaitAsync(Eventually.DefaultTimeout, Cancel);
}
