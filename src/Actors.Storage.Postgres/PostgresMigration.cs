using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>The transaction of a migration. It has no time limit, because a step takes as long as its tables are large.</summary>
internal sealed partial class PostgresMigration(NpgsqlConnection connection, ILogger logger)
{
    internal const long AdvisoryLock = 0x4163746F7273; // "Actors"

    // The role or the database may have such limits. Not every version of PostgreSQL has all three.
    private const string LiftLimits =
        "select set_config(name, '0', true) from pg_settings where name in ('statement_timeout', 'lock_timeout', 'transaction_timeout')";

    // Otherwise the server finishes the statement of a killed silo, while the next one waits. Not every system supports this.
    private const string WatchClient =
        "select set_config(name, '1000', true) from pg_settings where name = 'client_connection_check_interval' and version() ~ 'linux'";

    /// <summary>Takes a lock until the commit: if several nodes start at once, one migrates and the others find it done.</summary>
    internal async Task BeginAsync(CancellationToken cancellationToken)
    {
        await RunAsync(LiftLimits, cancellationToken).ConfigureAwait(false);
        await RunAsync(WatchClient, cancellationToken).ConfigureAwait(false);
        if (await RunAsync($"select pg_try_advisory_xact_lock({AdvisoryLock})", cancellationToken).ConfigureAwait(false) is true) return;

        LogWaiting(connection.Database);
        await RunAsync($"select pg_advisory_xact_lock({AdvisoryLock})", cancellationToken).ConfigureAwait(false);
    }

    internal Task<object?> RunAsync(string sql, CancellationToken cancellationToken)
        => Sql.WithoutTimeoutAsync(connection, sql, cancellationToken);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Migrating the database '{Database}' to schema version {Version}. This waits for open transactions on its tables.")]
    internal partial void LogStep(string database, string version);

    [LoggerMessage(Level = LogLevel.Information, Message = "Waiting for another process that prepares the database '{Database}'.")]
    private partial void LogWaiting(string database);
}
