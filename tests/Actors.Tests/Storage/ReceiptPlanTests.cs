using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Support;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>A plan that was made while a table was empty is kept while it grows, as in a database that was just added.</summary>
[SecondTier]
public sealed class ReceiptPlanTests(SharedPostgres postgres)
{
    [Fact]
    public async Task Receipts_are_found_by_their_id_also_if_the_table_was_empty_at_its_last_vacuum()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = address });
        await using (var silo = await OfAsync(TimeProvider.System, database))
        {
            await SqlAsync(address, "vacuum analyze actors.receipt");
            foreach (var request in new[] { "first", "second", "second" })
            {
                var receipt = new NewReceipt(request, Guid.Empty, "{}", TimeSpan.FromHours(1));
                await silo.Store.CommitAsync(await silo.DecideAsync("a") with { Receipts = [receipt] });
                RecordWrite[] batch = [await silo.DecideAsync("b") with { Receipts = [receipt] }, await silo.DecideAsync("c")];
                await database.CommitAsync(batch);
                Assert.NotNull((await silo.Store.ReadReceiptAsync(Key("a"), request, Cancel)).Receipt);
            }
        }

        // A session reports its scans when it ends.
        const string sessions =
            "select count(*) from pg_stat_activity where datname = current_database() and application_name like 'actors%'";
        await Eventually.HoldsAsync(async () => await SqlAsync(address, sessions) == "0");
        Assert.Equal("0", await SqlAsync(address, "select idx_scan from pg_stat_user_indexes where indexrelname = 'receipt_expiry'"));
    }
}
