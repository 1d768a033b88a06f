using Actors.Storage.Postgres;
using Npgsql;

namespace Actors.Upgrades;

/// <summary>Replaces a <c>check_fence</c> of an earlier release, which knows no terms, and lets a frozen holder block others.</summary>
internal static class OutdatedFence
{
    private const string Consequence =
        "check_fence refuses terms, lets a frozen holder block its successor, and can accept the leases of ended sessions";

    private const string IsOutdated =
        $"select strpos(prosrc, '{FenceFunction.IdleLimit}') = 0 from pg_proc "
        + "where oid = to_regprocedure('actors.check_fence(text, bigint)')";

    internal static async Task ReplaceAsync(NpgsqlConnection connection, RecoveryWrites writes, CancellationToken cancellationToken)
    {
        if (await Sql.ScalarAsync(connection, IsOutdated, cancellationToken).ConfigureAwait(false) is not true) return;
        try
        {
            var transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
            await using var ending = transaction.ConfigureAwait(false);
            await Sql.ScalarAsync(connection, RecoveryWrites.TakeTurn, cancellationToken).ConfigureAwait(false);
            await writes.TryAlterAsync(connection, FenceFunction.Replace, Consequence, "Start a silo once as its owner.", cancellationToken)
                .ConfigureAwait(false);
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.DiskFull)
        {
            writes.ReportNotAltered(exception, Consequence, "The next start of a silo tries again.");
        }
    }
}
