using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>A pool whose statements only run on the verified server. After a change they are repeated on the new one.</summary>
internal sealed class GuardedSource(NpgsqlDataSource source, ServerGuard guard)
{
    /// <summary>Runs the commands after the guard, in one round trip and one transaction.</summary>
    internal Task<T> QueryAsync<T>(
        Func<NpgsqlDataReader, Task<T>> read, CancellationToken cancellationToken, params NpgsqlBatchCommand[] commands)
    {
        var isRepeat = false;
        return RepeatAsync(AttemptAsync, cancellationToken);

        Task<T> AttemptAsync(NpgsqlConnection connection, VerifiedServer server)
        {
            // A command that was sent remembers the prepared statement of its connection.
            NpgsqlBatchCommand[] unsent = isRepeat ? [.. commands.Select(Copy)] : commands;
            isRepeat = true;
            return QueryAsync(connection, server, read, unsent, cancellationToken);
        }
    }

    /// <summary>Gives a connection that has just passed the guard to work of several round trips.</summary>
    internal Task<T> UseAsync<T>(Func<NpgsqlConnection, VerifiedServer, Task<T>> work, CancellationToken cancellationToken) => RepeatAsync(
        async (connection, server) =>
        {
            await QueryAsync(connection, server, static _ => Task.FromResult(true), [], cancellationToken).ConfigureAwait(false);
            return await work(connection, server).ConfigureAwait(false);
        },
        cancellationToken);

    private static NpgsqlBatchCommand Copy(NpgsqlBatchCommand command)
        => Sql.Command(command.CommandText, [.. command.Parameters.Select(parameter => parameter.Clone())]);

    private async Task<T> RepeatAsync<T>(Func<NpgsqlConnection, VerifiedServer, Task<T>> work, CancellationToken cancellationToken)
    {
        var server = guard.Server ?? await guard.VerifyAsync(failed: null).WaitAsync(cancellationToken).ConfigureAwait(false);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var connection = await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
                await using (connection.ConfigureAwait(false)) return await work(connection, server).ConfigureAwait(false);
            }
            catch (PostgresException exception) when (ServerGuard.HasFailed(exception) && attempt < ServerGuard.AttemptsMax)
            {
                server = await guard.VerifyAsync(server).WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<T> QueryAsync<T>(
        NpgsqlConnection connection,
        VerifiedServer server,
        Func<NpgsqlDataReader, Task<T>> read,
        NpgsqlBatchCommand[] commands,
        CancellationToken cancellationToken)
    {
        var batch = new NpgsqlBatch { BatchCommands = { ServerGuard.Command(server) } };
        await using var disposing = batch.ConfigureAwait(false);
        foreach (var command in commands) batch.BatchCommands.Add(command);
        var reader = await Sql.RunAsync(connection, batch, cancellationToken).ConfigureAwait(false);
        await using var closing = reader.ConfigureAwait(false);
        await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        guard.Note(reader);
        await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
        return await read(reader).ConfigureAwait(false);
    }
}
