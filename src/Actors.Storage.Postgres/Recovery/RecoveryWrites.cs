using System.Globalization;
using Actors.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Changes the epoch, the stamp and the offset of events. Each change is a compare-and-set on the facts that it was decided on, and
/// returns false if another silo was first.
/// </summary>
internal sealed partial class RecoveryWrites(string place, TimeSpan halfSentAge, ILogger logger)
{
    /// <summary>Lets one transaction at a time change the facts.</summary>
    internal const string TakeTurn = "select from actors.meta where key = 'id' for update";

    private const int AttemptsMax = 4;

    // Commits wait behind the gate, so neither a long wait for it nor a frozen holder may last.
    private const string Limits =
        "select set_config('lock_timeout', '3000', true), set_config('idle_in_transaction_session_timeout', '5000', true)";

    // The transaction number is taken behind the gate, so every later commit has a higher one.
    private const string RaiseOffset =
        $"""
        insert into actors.meta select '{MetaKeys.EventOffset}', greatest(
            {FeedOrder.Offset}, greatest($1, {StoredFacts.LastPositionSql} + 1) - pg_current_xact_id()::text::bigint)::text
        on conflict (key) do update set value = excluded.value
        """;

    internal Task<bool> RecoverAsync(
        NpgsqlConnection connection, StoredFacts facts, ServerStamp stamp, DatabaseEpoch next, CancellationToken cancellationToken)
    {
        return ChangeAsync(connection, facts, closesGate: true, WriteAsync, cancellationToken);

        async Task WriteAsync()
        {
            var epoch = next.Number.ToString(CultureInfo.InvariantCulture);
            await PostgresSchema.SetMetaAsync(connection, MetaKeys.Epoch, epoch, cancellationToken).ConfigureAwait(false);
            await PostgresSchema.SetMetaAsync(connection, MetaKeys.Hold, next.HoldText, cancellationToken).ConfigureAwait(false);
            await Sql.ScalarAsync(connection, $"delete from actors.meta where key = '{MetaKeys.Restored}'", cancellationToken)
                .ConfigureAwait(false);
            await MoveAsync(connection, stamp, next.Number, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Puts new events after the stored ones, without a recovery.</summary>
    internal Task<bool> OffsetEventsAsync(
        NpgsqlConnection connection, StoredFacts facts, ServerStamp stamp, CancellationToken cancellationToken)
        => ChangeAsync(connection, facts, closesGate: true, () => MoveAsync(connection, stamp, 0, cancellationToken), cancellationToken);

    internal Task<bool> StampAsync(NpgsqlConnection connection, StoredFacts facts, ServerStamp stamp, CancellationToken cancellationToken)
        => ChangeAsync(connection, facts, closesGate: false, () => SetStampAsync(connection, stamp, cancellationToken), cancellationToken);

    /// <summary>Lets <c>check_fence</c> tell the locks of other databases from stale tokens.</summary>
    internal async Task DescribeLocksAsync(
        NpgsqlConnection connection, UnitSet held, IEnumerable<string> others, CancellationToken cancellationToken)
    {
        var transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using var ending = transaction.ConfigureAwait(false);

        // Two replacements of a function at once fail.
        await Sql.ScalarAsync(connection, TakeTurn, cancellationToken).ConfigureAwait(false);
        if (await PostgresSchema.MetaAsync(connection, MetaKeys.Members, cancellationToken).ConfigureAwait(false) is not null) return;

        var batch = new NpgsqlBatch(connection);
        await using var disposing = batch.ConfigureAwait(false);
        foreach (var command in FenceFunction.Describe(held, others)) batch.BatchCommands.Add(command);
        await batch.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        await TryAlterAsync(connection, FenceFunction.Replace, "check_fence does not name other databases", cancellationToken)
            .ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
    }

    // Not "on conflict do update": that leaves xmax set in the new row, and CommitGate.TryEnter would always fail.
    private static async Task SetStampAsync(NpgsqlConnection connection, ServerStamp stamp, CancellationToken cancellationToken)
    {
        await Sql.ScalarAsync(connection, $"delete from actors.meta where key = '{MetaKeys.Stamp}'", cancellationToken).ConfigureAwait(false);
        await PostgresSchema.SetMetaAsync(connection, MetaKeys.Stamp, stamp.ToString(), cancellationToken).ConfigureAwait(false);
    }

    private async Task<bool> ChangeAsync(
        NpgsqlConnection connection, StoredFacts facts, bool closesGate, Func<Task> write, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await ChangeOnceAsync(connection, facts, closesGate, write, cancellationToken).ConfigureAwait(false);
            }
            catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.LockNotAvailable)
            {
                if (attempt < AttemptsMax) continue;
                throw new ActorsSetupException(
                    $"{place} cannot be recovered now, because a transaction on it does not end. Nothing was changed. Look for it in "
                    + "pg_stat_activity: it may wait for a synchronous standby.",
                    exception)
                { IsTransient = true };
            }
        }
    }

    private async Task<bool> ChangeOnceAsync(
        NpgsqlConnection connection, StoredFacts facts, bool closesGate, Func<Task> write, CancellationToken cancellationToken)
    {
        // The commit of a frozen silo would keep the gate.
        if (closesGate) await EndHalfSentAsync(connection, cancellationToken).ConfigureAwait(false);
        var transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using var ending = transaction.ConfigureAwait(false);
        await Sql.ScalarAsync(connection, Limits, cancellationToken).ConfigureAwait(false);

        // One change at a time. Silos that are late find that out here, and do not delay commits at the gate.
        await Sql.ScalarAsync(connection, TakeTurn, cancellationToken).ConfigureAwait(false);
        var now = await StoredFacts.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
        if (now.Token != facts.Token || now.Stamp != facts.Stamp || now.Epoch.IsPaused != facts.Epoch.IsPaused) return false;

        if (closesGate) await Sql.ScalarAsync(connection, CommitGate.Close, cancellationToken).ConfigureAwait(false);
        await write().ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        return true;
    }

    private async Task EndHalfSentAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var batch = new NpgsqlBatch(connection) { BatchCommands = { HalfSentCommits.End(halfSentAge) } };
        await using (batch.ConfigureAwait(false)) await batch.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task MoveAsync(NpgsqlConnection connection, ServerStamp stamp, long positionMin, CancellationToken cancellationToken)
    {
        await SetStampAsync(connection, stamp, cancellationToken).ConfigureAwait(false);
        await Sql.ScalarAsync(connection, RaiseOffset, cancellationToken, Sql.Long(positionMin)).ConfigureAwait(false);
        await TryAlterAsync(connection, FenceFunction.Replace, "check_fence accepts old leases until they expire", cancellationToken)
            .ConfigureAwait(false);
    }

    // The store is safe for this build without these, so they must not prevent its recovery.
    private Task TryAlterAsync(NpgsqlConnection connection, string sql, string consequence, CancellationToken cancellationToken)
        => TryAlterAsync(connection, sql, consequence, "To correct this, run 'actors store restored' as its owner.", cancellationToken);

    internal async Task TryAlterAsync(
        NpgsqlConnection connection, string sql, string consequence, string remedy, CancellationToken cancellationToken)
    {
        try
        {
            await Sql.ScalarAsync(connection, $"savepoint altering; {sql}", cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException exception)
            when (exception.SqlState is PostgresErrorCodes.InsufficientPrivilege or PostgresErrorCodes.LockNotAvailable)
        {
            await Sql.ScalarAsync(connection, "rollback to savepoint altering", cancellationToken).ConfigureAwait(false);
            ReportNotAltered(exception, consequence, remedy);
        }
    }

    internal void ReportNotAltered(PostgresException fault, string consequence, string remedy)
        => LogNotAltered(place, fault.MessageText, consequence, remedy);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Place} could not be altered ({Fault}), so {Consequence}. {Remedy}")]
    private partial void LogNotAltered(string place, string fault, string consequence, string remedy);
}
