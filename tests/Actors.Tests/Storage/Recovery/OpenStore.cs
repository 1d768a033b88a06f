using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Storage;

/// <summary>The store of one silo, which writes as a cell does: it reads, takes the epoch, and writes in it.</summary>
internal sealed class OpenStore(RecordStore store) : IAsyncDisposable
{
    internal RecordStore Store => store;

    internal RecordStore Port => store;

    internal static Task<OpenStore> OnPostgresAsync(params string[] addresses) => OnPostgresAsync(TimeProvider.System, addresses);

    internal static Task<OpenStore> OnPostgresAsync(TimeProvider time, params string[] addresses)
        => OfAsync(time, [.. addresses.Select(address => new PostgresDatabase(new PostgresStorageOptions { ConnectionString = address }))]);

    internal static async Task<OpenStore> OfAsync(TimeProvider time, params IRecordDatabase[] databases)
    {
        var store = new RecordStore(databases, new RecordStoreOptions(), time);
        try
        {
            await store.MigrateAsync(Cancel);
            return new OpenStore(store);
        }
        catch
        {
            await store.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns a key in the first or the second of two databases.</summary>
    internal static string KeyIn(int database)
        => Enumerable.Range(0, 100).Select(n => $"k{n}").First(key => SlotRange.Split(2)[database].Contains(Slots.Of(key)));

    internal static RecordKey Key(string key) => RecordKey.Create("entity/thing", key);

    internal static async Task<string> SqlAsync(string address, string sql)
    {
        await using var connection = new NpgsqlConnection(address + PostgresServer.Patient);
        await connection.OpenAsync(Cancel);
        await using var command = new NpgsqlCommand(sql, connection);
        return $"{await command.ExecuteScalarAsync(Cancel)}";
    }

    internal static string Through(string address, int port) => new NpgsqlConnectionStringBuilder(address) { Port = port }.ToString();

    internal long EpochOf(string key) => Port.EpochOf(Key(key));

    internal TimeSpan HoldLeft(string key) => Port.HoldLeft(EpochOf(key));

    internal async Task<RecordWrite> DecideAsync(string key, string? type = null)
    {
        var read = await store.ReadAsync(Key(key), Cancel);
        return new RecordWrite
        {
            Key = Key(key),
            Action = read.Record is null ? WriteAction.Insert : WriteAction.Update,
            ExpectedVersion = read.Record?.Version ?? read.Floor,
            Epoch = EpochOf(key),
            State = "{}",
            Events = type is null ? [] : [new NewEvent(type, "{}")],
        };
    }

    /// <summary>Returns the new version.</summary>
    internal async Task<long> WriteAsync(string key, string? type = null)
    {
        var write = await DecideAsync(key, type);
        Assert.Equal(WriteResult.Committed, await store.CommitAsync(write));
        return write.NewVersion;
    }

    /// <summary>Writes once the store works again. Connections from before an outage fail first.</summary>
    internal async Task<long> WriteSoonAsync(string key, string? type = null)
    {
        long version = 0;
        await Eventually.HoldsAsync(async () =>
        {
            try
            {
                var write = await DecideAsync(key, type);
                version = write.NewVersion;
                return await store.CommitAsync(write) == WriteResult.Committed;
            }
            catch (Exception exception) when (exception is not OperationCanceledException)
            {
                TestContext.Current.TestOutputHelper?.WriteLine(exception.Message);
                return false;
            }
        });
        return version;
    }

    internal Task<FeedRead> ReadFeedAsync(FeedCursor after) => store.ReadFeedAsync(after, new FeedFilter(), 100, Cancel);

    internal async Task<string[]> EventsAfterAsync(FeedCursor after)
    {
        var read = await ReadFeedAsync(after);
        Assert.False(read.Gone);
        return [.. read.Events.Select(item => item.Event.Type)];
    }

    public ValueTask DisposeAsync() => store.DisposeAsync();
}
