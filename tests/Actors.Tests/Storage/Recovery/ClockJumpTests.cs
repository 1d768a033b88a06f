using Actors.Storage.Postgres;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

[SecondTier]
public sealed class ClockJumpTests(SharedPostgres postgres)
{
    private const string Receipts = "select count(*) from actors.receipt";

    [Fact]
    public async Task Nothing_is_deleted_by_a_clock_that_has_jumped_forward_until_it_is_set_back()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        var time = new SettableTimestamps();
        var options = new PostgresStorageOptions { ConnectionString = address };
        await using var silo = await OfAsync(TimeProvider.System, new PostgresDatabase(options, time));
        await silo.Store.PurgeAsync(TimeSpan.FromDays(1), Cancel);
        await SqlAsync(address, "insert into actors.receipt values (gen_random_uuid(), gen_random_uuid(), '[]', now())");

        // Seen from the silo, this is the same as a server's clock that gains an hour.
        time.Offset = TimeSpan.FromHours(-1);
        await silo.Store.PurgeAsync(TimeSpan.FromDays(1), Cancel);
        Assert.Equal("1", await SqlAsync(address, Receipts));

        time.Offset = TimeSpan.Zero;
        await silo.Store.PurgeAsync(TimeSpan.FromDays(1), Cancel);
        Assert.Equal("0", await SqlAsync(address, Receipts));
    }

    private sealed class SettableTimestamps : TimeProvider
    {
        internal TimeSpan Offset { get; set; }

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Offset.TotalSeconds * TimestampFrequency);
    }
}
