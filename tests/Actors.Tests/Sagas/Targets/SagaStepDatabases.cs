using System.Data.Common;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Actors.Tests.Sagas;

public sealed class SagaStepOnSqliteTests : SagaStepTests
{
    private readonly string _file = Path.GetTempFileName();

    public override ValueTask DisposeAsync()
    {
        SqliteConnection.ClearAllPools();
        File.Delete(_file);
        return ValueTask.CompletedTask;
    }

    protected override Task PrepareAsync() => Task.CompletedTask;

    protected override DbConnection Connect() => new SqliteConnection($"Data Source={_file}");
}

[SecondTier]
public sealed class SagaStepOnPostgresTests(SharedPostgres postgres) : SagaStepTests
{
    private NpgsqlDataSource? _database;

    public override ValueTask DisposeAsync() => _database?.DisposeAsync() ?? ValueTask.CompletedTask;

    protected override async Task PrepareAsync()
        => _database = NpgsqlDataSource.Create(await postgres.CreateDatabaseAsync(TestContext.Current.CancellationToken));

    protected override DbConnection Connect() => _database!.CreateConnection();

    protected override async Task UntilRequestWaitsAsync()
    {
        await using var waits = _database!.CreateCommand(
            "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock')");
        await Eventually.HoldsAsync(async () => await waits.ExecuteScalarAsync() is true, "a request waits for a lock");
    }
}
