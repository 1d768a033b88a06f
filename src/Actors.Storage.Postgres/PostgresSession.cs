using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Prepares each new connection of one pool. Settings are sent as statements, because a pooler refuses or drops startup parameters.
/// Npgsql closes a connection that is refused here, so the pool never keeps it.
/// </summary>
/// <param name="settings">The SET statements.</param>
/// <param name="needsPrimary">Whether a server that accepts no writes is refused.</param>
/// <param name="buildPlain">Creates a source for the same server, without a pool and without this class.</param>
internal sealed class PostgresSession(string settings, bool needsPrimary, Func<NpgsqlDataSource> buildPlain)
{
    private const string Process = "select pg_backend_pid()";
    private const int ProbeRounds = 4;

    private volatile bool _isPoolerChecked;

    /// <summary>Uses only blocking calls: one asynchronous call would make the socket non-blocking for all later commits.</summary>
    internal void Prepare(NpgsqlConnection connection) => PrepareAsync(connection, isAsync: false).GetAwaiter().GetResult();

    internal Task PrepareAsync(NpgsqlConnection connection) => PrepareAsync(connection, isAsync: true);

    private async Task PrepareAsync(NpgsqlConnection connection, bool isAsync)
    {
        // Before the settings, which would otherwise stay in sessions that the pooler gives to other programs.
        if (!_isPoolerChecked) await CheckPoolerAsync(connection, isAsync).ConfigureAwait(false);
        _isPoolerChecked = true;
        if (needsPrimary) await CheckPrimaryAsync(connection, isAsync).ConfigureAwait(false);
        await RunAsync(connection, settings, isAsync).ConfigureAwait(false);
    }

    private static async Task CheckPrimaryAsync(NpgsqlConnection connection, bool isAsync)
    {
        if (await RunAsync(connection, "show transaction_read_only", isAsync).ConfigureAwait(false) is "off") return;

        var isReplica = await RunAsync(connection, "select pg_is_in_recovery()", isAsync).ConfigureAwait(false) is true;
        var state = isReplica ? "is a replica (pg_is_in_recovery)" : "is read-only (default_transaction_read_only)";
        throw new UnusableServerException(
            $"The server {state}, which accepts no writes", "Use the primary in the connection string.", mayPass: true);
    }

    /// <summary>
    /// In session mode, each of two connections has a server process of its own, and keeps it. In the other modes, a pooler that prefers
    /// the most recently used process gives both the same one, and a pooler that takes turns gives one connection several.
    /// </summary>
    private async Task CheckPoolerAsync(NpgsqlConnection connection, bool isAsync)
    {
        var own = await RunAsync(connection, Process, isAsync).ConfigureAwait(false);

        // A pooler invents the process id that it reports at the login.
        if (Equals(own, connection.ProcessID)) return;

        using var plain = buildPlain();
        using var second = isAsync ? await plain.OpenConnectionAsync().ConfigureAwait(false) : plain.OpenConnection();
        var other = await RunAsync(second, Process, isAsync).ConfigureAwait(false);
        var isSessionMode = !Equals(own, other);
        for (var round = 0; round < ProbeRounds && isSessionMode; round++)
        {
            isSessionMode = await KeepsAsync(connection, own, isAsync).ConfigureAwait(false)
                && await KeepsAsync(second, other, isAsync).ConfigureAwait(false);
        }

        if (isSessionMode) return;
        throw new UnusableServerException(
            "It is behind a pooler in transaction or statement mode, which does not keep a connection's settings and locks",
            "Use session mode (PgBouncer: pool_mode = session), or connect to the server directly.",
            mayPass: false);
    }

    private static async Task<bool> KeepsAsync(NpgsqlConnection connection, object? process, bool isAsync)
        => Equals(process, await RunAsync(connection, Process, isAsync).ConfigureAwait(false))
            && Equals(process, await RunAsync(connection, Process, isAsync).ConfigureAwait(false));

    private static async Task<object?> RunAsync(NpgsqlConnection connection, string sql, bool isAsync)
    {
        // This is a part of connecting. Connections for commits have no command timeout of their own.
        using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = connection.ConnectionTimeout };
        try
        {
            return isAsync ? await command.ExecuteScalarAsync().ConfigureAwait(false) : command.ExecuteScalar();
        }
        catch (NpgsqlException exception) when (exception.InnerException is TimeoutException)
        {
            throw new UnusableServerException(
                $"It accepted the login, but did not answer within {connection.ConnectionTimeout} s",
                "If it is a pooler, its pool may be used up. Allow more connections (PgBouncer: default_pool_size).",
                mayPass: true,
                exception);
        }
    }
}
