using Actors.Clustering;
using Actors.Storage;
using Actors.Storage.Postgres;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Actors.Tests.ManagedServers;

/// <summary>Starts the two users of PostgreSQL, the record store and membership, as a silo does.</summary>
internal static class Connections
{
    internal static RecordWrite Insert(string kind, string key, string state = "{}")
        => new() { Key = RecordKey.Create(kind, key), Action = WriteAction.Insert, ExpectedVersion = 0, State = state };

    internal static Task<PostgresDatabase> StartStoreAsync(string connectionString)
        => StartStoreAsync(new PostgresStorageOptions { ConnectionString = connectionString });

    internal static async Task<PostgresDatabase> StartStoreAsync(PostgresStorageOptions options)
    {
        var database = new PostgresDatabase(options);
        try
        {
            await database.MigrateAsync(SlotRange.All, Cancel);
            return database;
        }
        catch
        {
            await database.DisposeAsync();
            throw;
        }
    }

    internal static Task<PostgresMembership> StartMembershipAsync(string connectionString)
        => StartMembershipAsync(new ClusteringOptions { Postgres = connectionString, StartTimeout = TimeSpan.Zero });

    internal static async Task<PostgresMembership> StartMembershipAsync(ClusteringOptions clustering)
    {
        var options = Options.Create(clustering);
        var membership = new PostgresMembership(options);
        try
        {
            await new PostgresStartup(membership, options, TimeProvider.System, NullLogger<PostgresStartup>.Instance).StartAsync(Cancel);
            return membership;
        }
        catch
        {
            await membership.DisposeAsync();
            throw;
        }
    }

    /// <summary>Writes to the membership table as Orleans' provider does: without the name of the schema.</summary>
    internal static Task<string> WriteAsync(PostgresMembership membership)
        => ScalarAsync(membership.Source, "insert into cluster_version values (gen_random_uuid()::text) returning version");

    internal static async Task<string> ScalarAsync(NpgsqlDataSource source, string sql)
    {
        await using var command = source.CreateCommand(sql);
        return $"{await command.ExecuteScalarAsync(Cancel)}";
    }

    internal static async Task<string> ScalarAsync(string connectionString, string sql)
    {
        await using var source = NpgsqlDataSource.Create($"{connectionString};Pooling=false");
        return await ScalarAsync(source, sql);
    }
}
