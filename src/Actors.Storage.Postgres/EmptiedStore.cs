using Actors.Storage.Backups;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>A store whose tables have lost all their rows, as between tests that use Respawn. It no longer knows its own schema.</summary>
internal static class EmptiedStore
{
    internal const string HasRecordTable = "select 1 from pg_tables where (schemaname, tablename) = ('actors', 'record')";

    private static readonly string[] Tables = [.. DatabaseContents.Tables, "meta"];

    private static readonly string CountTables =
        $"select count(*) from pg_tables where schemaname = 'actors' and tablename in ('{string.Join("', '", Tables)}')";

    private static readonly string HasRows = $"select {string.Join(" or ", Tables.Select(table => $"exists (select from actors.{table})"))}";

    // Without "cascade", so that it fails if an object of the application depends on them.
    private static readonly string Drop =
        $"""
        drop table if exists actors.record_tag, {string.Join(", ", Tables.Select(table => $"actors.{table}"))};
        drop function if exists actors.index_tags();
        """;

    /// <summary>Removes the tables of such a store, so that the start creates a new one. It leaves any other database alone.</summary>
    internal static async Task DropAsync(NpgsqlConnection connection, ILogger logger, CancellationToken cancellationToken)
    {
        if (!await IsEmptiedAsync(connection, cancellationToken).ConfigureAwait(false)) return;
        var transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            // Another silo may have created the new store before this one has the lock.
            var migration = new PostgresMigration(connection, logger);
            await migration.BeginAsync(cancellationToken).ConfigureAwait(false);
            if (!await IsEmptiedAsync(connection, cancellationToken).ConfigureAwait(false)) return;
            await migration.RunAsync(Drop, cancellationToken).ConfigureAwait(false);
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<bool> IsEmptiedAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var tables = (long)(await Sql.ScalarAsync(connection, CountTables, cancellationToken).ConfigureAwait(false))!;
        if (tables < Tables.Length) return false;

        // Alone at first, because a migration can lock the other tables for long.
        if (await PostgresSchema.MetaAsync(connection, "schema", cancellationToken).ConfigureAwait(false) is not null) return false;
        return await Sql.ScalarAsync(connection, HasRows, cancellationToken).ConfigureAwait(false) is false;
    }
}
