using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Runs a mover's statements only while the database has the layout that they were decided on. Unlike <see cref="GuardedSource"/>, it
/// repeats nothing. See src/Actors.Storage/Growth/README.md.
/// </summary>
internal sealed class PinnedSource(PostgresSources sources, PostgresStorageOptions options)
{
    // Commits queue behind a change that waits for the gate.
    private static readonly TimeSpan GateWait = TimeSpan.FromMilliseconds(500);

    // Nobody queues behind this wait, and a vacuum gives way to it after a second.
    private static readonly TimeSpan VacuumWait = TimeSpan.FromSeconds(3);

    /// <summary>The disk may be full. A read without an index sorts, and the triggers of a log get all rows of a delete.</summary>
    internal static NpgsqlBatchCommand AvoidTemporaryFiles() => Sql.Command("select set_config('work_mem', '64MB', true)");

    /// <summary>The first statements of a transaction that will close the gate.</summary>
    internal static IEnumerable<NpgsqlBatchCommand> BeginChange(MemberView seen, bool altersTables)
    {
        yield return Sql.LockTimeout(VacuumWait);
        yield return ServerGuard.Command(seen.Pin);
        if (altersTables) yield return Sql.Command(Seal.Reserve);

        // One change at a time, as in a recovery.
        yield return Sql.LockTimeout(GateWait);
        yield return Sql.Command("select from actors.meta where key = 'id' for update");
    }

    internal async Task<bool> HasAsync(MemberView seen, string condition, CancellationToken cancellationToken)
    {
        var query = Sql.Command($"select {condition}");
        return (await ReadAsync(seen, query, row => row.GetBoolean(0), cancellationToken).ConfigureAwait(false))[0];
    }

    internal Task<IReadOnlyList<T>> ReadAsync<T>(
        MemberView seen, NpgsqlBatchCommand query, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
        => ReadAsync(seen, [query], read, cancellationToken);

    /// <summary>
    /// Returns the rows of the first query. The layout only rises. So if it is still the pinned one after the queries, it was during them.
    /// </summary>
    internal async Task<IReadOnlyList<T>> ReadAsync<T>(
        MemberView seen, NpgsqlBatchCommand[] queries, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        try
        {
            var connection = await sources.Reads.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            await using var closing = connection.ConfigureAwait(false);
            NpgsqlBatchCommand[] commands = [AvoidTemporaryFiles(), .. queries, ServerGuard.Command(seen.Pin)];
            return await Sql.RunAsync(connection, commands, ReadSecondAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException exception) when (ServerGuard.HasFailed(exception))
        {
            throw new LayoutChangedException(exception);
        }

        async Task<IReadOnlyList<T>> ReadSecondAsync(NpgsqlDataReader reader)
        {
            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            return await Sql.RowsAsync(reader, read, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Commits a statement behind the gate, as a batch of writes is. Returns the number of rows that it has changed.</summary>
    internal Task<int> WriteAsync(MemberView seen, params NpgsqlBatchCommand[] commands)
        => CommitAsync(seen, [CommitGate.Enter(options.CommandTimeout / 2), ServerGuard.Command(seen.Pin), .. commands]);

    /// <summary>
    /// Commits statements that have their own guard. The caller cannot cancel, for the reasons of <see cref="CommitConnection"/>.
    /// </summary>
    internal Task<int> CommitAsync(MemberView seen, IEnumerable<NpgsqlBatchCommand> commands) => Task.Factory.StartNew(
        () => Commit(seen.Id, commands), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Explains the errors that an operator can correct.</summary>
    internal static GrowthRefusedException? Explain(string id, PostgresException exception)
    {
        var obstacle = exception.SqlState switch
        {
            PostgresErrorCodes.LockNotAvailable
                => "is busy: a commit, a backup or a transaction with check_fence has not ended in time. Look for it in pg_stat_activity",
            PostgresErrorCodes.InsufficientPrivilege
                => $"refuses a change ({exception.MessageText}). Let the silos connect as the owner of its tables",
            _ when DiskReserve.IsFull(exception) => "has a full disk. Free some space, or cancel the plan",
            _ => null,
        };
        return obstacle is null ? null : new GrowthRefusedException(GrowthFault.Conflict, $"The database {id} {obstacle}.", exception);
    }

    private int Commit(string id, IEnumerable<NpgsqlBatchCommand> commands)
    {
        using var connection = new CommitConnection(sources.Moves, options.CommandTimeout);
        using var batch = new NpgsqlBatch();
        foreach (var command in commands) batch.BatchCommands.Add(command);
        try
        {
            connection.Run(batch, static _ => true);
            return batch.BatchCommands[^1].RecordsAffected;
        }
        catch (PostgresException exception) when (ServerGuard.HasFailed(exception))
        {
            throw new LayoutChangedException(exception);
        }
        catch (PostgresException exception) when (Explain(id, exception) is { } obstacle)
        {
            // The commit of a frozen silo would keep the gate.
            using var ending = new NpgsqlBatch { BatchCommands = { HalfSentCommits.End(options.HalfSentAge) } };
            if (exception.SqlState == PostgresErrorCodes.LockNotAvailable) connection.Run(ending, static _ => true);
            throw obstacle;
        }
    }
}
