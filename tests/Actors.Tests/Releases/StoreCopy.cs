using System.Data.Common;
using System.IO.Compression;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Storage.Sqlite;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Actors.Tests.Releases;

/// <summary>A SQLite or PostgreSQL store of one test: empty, or a copy of one that a release has written.</summary>
internal sealed class StoreCopy(string? postgres) : IDisposable
{
    private readonly TempFolder _folder = new();

    /// <summary>The connection string; null for SQLite.</summary>
    internal string? Postgres => postgres;

    internal string SqlitePath => _folder.Combine("actors.db");

    internal static async Task<StoreCopy> EmptyAsync(string provider, SharedPostgres server)
        => new(provider == "postgres" ? await server.CreateDatabaseAsync(Cancel) : null);

    /// <summary>Copies one of <see cref="Recording.Stores"/>.</summary>
    internal static async Task<StoreCopy> OfAsync(string store, SharedPostgres server)
    {
        var copy = await EmptyAsync(Recording.ProviderOf(store), server);
        await copy.LoadAsync(Path.Combine(Recording.Folder, store), Recording.Of(store).LastTransaction);
        return copy;
    }

    internal async Task LoadAsync(string path, long lastTransaction)
    {
        await using var content = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
        if (postgres is not null)
        {
            await PostgresDump.LoadAsync(content, postgres, lastTransaction);

            // A recording stands for a database that is upgraded in place. With the stamp of another one, it would count as restored.
            await QueryAsync($"delete from actors.meta where key = '{MetaKeys.Stamp}'");
            return;
        }

        await using var file = File.Create(SqlitePath);
        await content.CopyToAsync(file, Cancel);
    }

    internal async Task SaveAsync(string path)
    {
        await using var content = new GZipStream(File.Create(path), CompressionLevel.SmallestSize);
        if (postgres is not null)
        {
            await PostgresDump.SaveAsync(postgres, content);
            return;
        }

        await QueryAsync("pragma wal_checkpoint(truncate)");
        await content.WriteAsync(await File.ReadAllBytesAsync(SqlitePath, Cancel), Cancel);
    }

    internal IRecordDatabase CreateDatabase() => postgres is null
        ? new SqliteDatabase(new SqliteStorageOptions { Path = SqlitePath }, TimeProvider.System)
        : new PostgresDatabase(new PostgresStorageOptions { ConnectionString = postgres });

    internal async Task MigrateAsync()
    {
        await using var database = CreateDatabase();
        await database.MigrateAsync(SlotRange.All, Cancel);
    }

    /// <summary>Runs only the steps of PostgreSQL's schema, which need the owner and wait for open transactions.</summary>
    internal async Task RunStepsAsync()
    {
        await using var connection = (NpgsqlConnection)await ConnectAsync();
        await PostgresSchema.MigrateAsync(connection, SlotRange.All, new PostgresStorageOptions(), NullLogger.Instance, Cancel);
    }

    internal async Task<DbConnection> ConnectAsync()
    {
        DbConnection connection = postgres is null
            ? new SqliteConnection($"Data Source={SqlitePath};Pooling=false")
            : new NpgsqlConnection($"{postgres}{PostgresServer.BuiltInTypes};Pooling=false;Search Path=actors");
        await connection.OpenAsync(Cancel);
        return connection;
    }

    /// <summary>Runs SQL, and returns the first column of its rows.</summary>
    internal async Task<List<string>> QueryAsync(string sql)
    {
        await using var connection = await ConnectAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync(Cancel);
        List<string> rows = [];
        while (await reader.ReadAsync(Cancel)) rows.Add($"{reader.GetValue(0)}");
        return rows;
    }

    public void Dispose() => _folder.Dispose();
}
