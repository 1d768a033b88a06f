using Actors.Storage.Postgres;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Fences;

/// <summary>A node on a PostgreSQL database of its own, to which a test can connect as a user.</summary>
internal sealed class FencedNode(string address, PostgresDatabase database, ActorsTestHost host) : IAsyncDisposable
{
    internal ActorsClient Client => host.Client;

    internal static async Task<FencedNode> StartAsync(SharedPostgres postgres)
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        var database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = address });
        return new FencedNode(address, database, await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database)));
    }

    internal static string Check(string name, long token) => $"select actors.check_fence('{name}', {token})";

    internal static async Task<object?> ExecuteAsync(NpgsqlConnection user, string sql)
    {
        await using var command = new NpgsqlCommand(sql, user);
        return await command.ExecuteScalarAsync(Cancel);
    }

    internal async Task<NpgsqlConnection> ConnectAsync()
    {
        var user = new NpgsqlConnection($"{address};Pooling=false");
        await user.OpenAsync(Cancel);
        return user;
    }

    /// <summary>Returns the SQLSTATE of the refusal, or null.</summary>
    internal async Task<string?> RefusalOfAsync(string name, long token)
    {
        await using var user = await ConnectAsync();
        return ((PostgresException?)await Record.ExceptionAsync(() => ExecuteAsync(user, Check(name, token))))?.SqlState;
    }

    public async ValueTask DisposeAsync()
    {
        await host.DisposeAsync();
        await database.DisposeAsync();
    }
}
