using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Connects once, and sends and reads the types that the store uses.</summary>
/// <param name="options">The database.</param>
/// <param name="isRegistered">Whether the host still has the database. A test replaces it, and must not reach the real server.</param>
internal sealed class PostgresWarmUp(PostgresStorageOptions options, Func<bool> isRegistered) : IWarmedDatabase
{
    // A provider can depend on a service that the host has not started yet.
    public bool MayConnect => options.PasswordProvider is null && isRegistered();

    public async Task WarmUpAsync(CancellationToken cancellationToken)
    {
        using var source = PostgresSources.BuildPlain(options);
        using var connection = await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await PostgresServerState.ReadAsync(connection, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        var echo = Sql.Command("select $1, $2", Sql.Texts([""]), Sql.Longs([0]));
        await Sql.RunAsync(connection, [echo], ReadAsync, cancellationToken).ConfigureAwait(false);

        Task<bool> ReadAsync(NpgsqlDataReader rows) => rows.ReadAsync(cancellationToken);
    }
}
