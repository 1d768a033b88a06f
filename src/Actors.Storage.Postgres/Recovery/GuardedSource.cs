using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>A pool whose statements only run on the verified server and layout. After a change they are repeated on the new one.</summary>
internal sealed class GuardedSource(NpgsqlDataSource source, ServerGuard guard)
{
    /// <summary>Runs the commands after the guard, in one round trip and one transaction.</summary>
    internal Task<T> QueryAsync<T>(
        Func<NpgsqlDataReader, Task<T>> read, CancellationToken cancellationToken, params NpgsqlBatchCommand[] commands)
    {
        var isRepeat = false;
        return QueryAsync(Unsent, (reader, _) => read(reader), cancellationToken);

        // A command that was sent remembers the prepared statement of its connection.
        NpgsqlBatchCommand[] Unsent(DatabaseLayout? layout)
        {
            NpgsqlBatchCommand[] unsent = isRepeat ? [.. commands.Select(Copy)] : commands;
            isRepeat = true;
            return unsent;
        }
    }

    /// <summary>Runs a query after the guard, and returns all its rows.</summary>
    internal Task<IReadOnlyList<T>> ReadAsync<T>(
        NpgsqlBatchCommand query, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
        => QueryAsync(reader => Sql.RowsAsync(reader, read, cancellationToken), cancellationToken, query);

    /// <summary>Reads one row with the guard as its column 0. Both have one snapshot, so the layout cannot change between them.</summary>
    /// <param name="columns">The statement after "select" and the guard. It must return exactly one row.</param>
    /// <param name="parameters">Creates its parameters, from $2 on.</param>
    /// <param name="read">Reads the row.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    internal Task<T> ReadRowAsync<T>(
        string columns,
        Func<NpgsqlParameter[]> parameters,
        Func<NpgsqlDataReader, DatabaseLayout?, T> read,
        CancellationToken cancellationToken)
    {
        return RepeatAsync(SendAsync, cancellationToken);

        Task<T> SendAsync(NpgsqlConnection connection, VerifiedServer server)
        {
            var command = ServerGuard.CommandWith(server.Token, columns, parameters());
            return Sql.RunAsync(connection, [command], reader => TakeAsync(reader, server.Layout), cancellationToken);
        }

        async Task<T> TakeAsync(NpgsqlDataReader reader, DatabaseLayout? layout)
        {
            await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            guard.Note(reader);
            return read(reader, layout);
        }
    }

    /// <summary>Runs the commands in one transaction, and returns the number of changed rows.</summary>
    internal Task<int> WriteAsync(CancellationToken cancellationToken, params NpgsqlBatchCommand[] commands) => QueryAsync(
        async reader =>
        {
            while (await reader.NextResultAsync(cancellationToken).ConfigureAwait(false)) { }
            return reader.RecordsAffected;
        },
        cancellationToken,
        commands);

    /// <summary>Runs commands that depend on the layout. A sealed database has the same one before and after them.</summary>
    internal Task<T> QueryAsync<T>(
        Func<DatabaseLayout?, NpgsqlBatchCommand[]> compose,
        Func<NpgsqlDataReader, DatabaseLayout?, Task<T>> read,
        CancellationToken cancellationToken)
        => RepeatAsync(
            (connection, server) =>
            {
                NpgsqlBatchCommand[] after = server.Layout is null ? [] : [ServerGuard.Command(server.Token)];
                NpgsqlBatchCommand[] commands = [ServerGuard.Command(server.Token), .. compose(server.Layout), .. after];
                return RunAsync(connection, commands, reader => read(reader, server.Layout), cancellationToken);
            },
            cancellationToken);

    /// <summary>
    /// Runs a query for a share of the units, in one snapshot with its guard. So it can take longer than a move. The argument of
    /// <paramref name="compose"/> says whether it needs <see cref="OwnedRows.And"/>.
    /// </summary>
    /// <exception cref="LayoutChangedException">The database does not hold the share.</exception>
    internal Task<T> QueryShareAsync<T>(
        UnitSet? share, Func<bool, NpgsqlBatchCommand[]> compose, Func<NpgsqlDataReader, Task<T>> read, CancellationToken cancellationToken)
    {
        return RepeatAsync((connection, server) => RunAsync(connection, Compose(server), read, cancellationToken), cancellationToken);

        NpgsqlBatchCommand[] Compose(VerifiedServer server)
        {
            if (server.Layout is null || share is null) return [ServerGuard.Command(server.Token), .. compose(false)];
            var filters = OwnedRows.Filters(server.Layout, share);
            var check = filters ? ServerGuard.Command(server, share) : ServerGuard.Command(server.Token);
            return [Sql.Command("begin isolation level repeatable read"), check, .. compose(filters), Sql.Command("commit")];
        }
    }

    /// <summary>Gives a connection that has just passed the guard to work of several round trips.</summary>
    internal Task<T> UseAsync<T>(Func<NpgsqlConnection, VerifiedServer, Task<T>> work, CancellationToken cancellationToken) => RepeatAsync(
        async (connection, server) =>
        {
            await RunAsync(connection, [ServerGuard.Command(server.Token)], static _ => Task.FromResult(true), cancellationToken)
                .ConfigureAwait(false);
            return await work(connection, server).ConfigureAwait(false);
        },
        cancellationToken);

    private static NpgsqlBatchCommand Copy(NpgsqlBatchCommand command)
        => Sql.Command(command.CommandText, [.. command.Parameters.Select(parameter => parameter.Clone())]);

    private async Task<T> RepeatAsync<T>(Func<NpgsqlConnection, VerifiedServer, Task<T>> work, CancellationToken cancellationToken)
    {
        var server = guard.Server ?? await guard.VerifyAsync(failed: null).WaitAsync(cancellationToken).ConfigureAwait(false);
        for (var attempt = 1; ;)
        {
            try
            {
                var connection = await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
                await using (connection.ConfigureAwait(false)) return await work(connection, server).ConfigureAwait(false);
            }
            catch (PostgresException exception) when (ServerGuard.HasFailed(exception))
            {
                var failed = server;
                server = await guard.VerifyAsync(failed).WaitAsync(cancellationToken).ConfigureAwait(false);
                if (!failed.HasOtherLayout(server.Token) && ++attempt > ServerGuard.AttemptsMax) throw;
            }
        }
    }

    private Task<T> RunAsync<T>(
        NpgsqlConnection connection,
        NpgsqlBatchCommand[] commands,
        Func<NpgsqlDataReader, Task<T>> read,
        CancellationToken cancellationToken)
    {
        return Sql.RunAsync(connection, commands, ReadAfterGuardAsync, cancellationToken);

        async Task<T> ReadAfterGuardAsync(NpgsqlDataReader reader)
        {
            await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            guard.Note(reader);
            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            return await read(reader).ConfigureAwait(false);
        }
    }
}
