using Actors.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Knows the server that this silo has verified. Its statement makes a batch fail on any other, which is then verified once for all
/// callers. See src/Actors.Storage/Recovery/README.md.
/// </summary>
internal sealed partial class ServerGuard(PostgresSources sources, ServerCheck check, string place, TimeProvider time, ILogger logger)
{
    /// <summary>How often a batch is sent. The second attempt follows a change of the server, so a third one needs another.</summary>
    internal const int AttemptsMax = 3;

    private const string Failure = "actors.store_has_changed";

    // Plain SQL has no statement that raises an error, and a function would need a migration. Reading an unknown setting does.
    private const string Guard =
        $"""
        select case when {StoredFacts.TokenSql} = $1 then {StandbyWitness.LastCommitSql} else current_setting('{Failure}')::bigint end
        """;

    private readonly Lock _gate = new();
    private readonly StandbyWitness _standby = new();
    private volatile VerifiedServer? _server;
    private Task<VerifiedServer>? _verifying;
    private string? _logged;

    /// <summary>The server that was verified last; null before the first.</summary>
    internal VerifiedServer? Server => _server;

    /// <summary>Whether the database was down at the start. Nothing may use it before it was checked against the others.</summary>
    internal bool IsAwaited { get; set; }

    /// <summary>Raised after <see cref="Server"/> was verified.</summary>
    internal event Action? Changed;

    internal static NpgsqlBatchCommand Command(string token) => Sql.Command(Guard, Sql.Text(token));

    /// <summary>The guard as the first column of a statement. The parameters of the other columns begin with $2.</summary>
    internal static NpgsqlBatchCommand CommandWith(string token, string columns, NpgsqlParameter[] parameters)
        => Sql.Command($"{Guard}, {columns}", [Sql.Text(token), .. parameters]);

    /// <summary>The guard of a query, which also sets the units for <see cref="OwnedRows"/>.</summary>
    internal static NpgsqlBatchCommand Command(VerifiedServer server, UnitSet units)
        => Sql.Command($"{Guard}, set_config('{OwnedRows.Setting}', $2, true)", Sql.Text(server.Token), Sql.Text(units.ToBits()));

    /// <summary>The guard of a commit, which also sets how long the next statements wait for a lock.</summary>
    internal static NpgsqlBatchCommand Command(VerifiedServer server, TimeSpan lockTimeout) => Sql.Command(
        $"{Guard}, set_config('lock_timeout', $2, true)", Sql.Text(server.Token), Sql.Text(PostgresSources.Milliseconds(lockTimeout)));

    /// <summary>Whether the guard has failed, or the tables are gone. Nothing of the batch was done.</summary>
    internal static bool HasFailed(PostgresException exception) => exception.SqlState switch
    {
        PostgresErrorCodes.UndefinedObject => exception.MessageText.Contains(Failure, StringComparison.Ordinal),
        PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.InvalidSchemaName => true,
        _ => false,
    };

    /// <summary>Takes the guard's result from a reader that is at its row.</summary>
    internal void Note(NpgsqlDataReader row, int column = 0) => _standby.Note(row.IsDBNull(column) ? null : row.GetInt64(column));

    /// <summary>Verifies the server at the start, on the connection that has just migrated it.</summary>
    internal async Task OpenAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await AcceptAsync(connection, cancellationToken).ConfigureAwait(false);
        IsAwaited = false;
    }

    /// <summary>Returns another verified server than <paramref name="failed"/>, or that one if it is still right.</summary>
    /// <exception cref="ActorsSetupException">It is not the store's primary, or the store needs the operator.</exception>
    internal Task<VerifiedServer> VerifyAsync(VerifiedServer? failed)
    {
        if (IsAwaited)
        {
            throw new ActorsSetupException($"{place} could not be used since this silo started. Its log has the reason.")
            { IsTransient = true };
        }

        lock (_gate)
        {
            if (_server is { } server && server.Token != failed?.Token) return Task.FromResult(server);
            if (_verifying is not { IsCompleted: false }) _verifying = Task.Run(VerifyNowAsync);
            return _verifying;
        }
    }

    /// <summary>Takes over the hold of an epoch, which other silos can end.</summary>
    internal void Update(DatabaseEpoch epoch)
    {
        lock (_gate)
        {
            if (_server is { } server && server.Epoch.Number == epoch.Number) _server = server with { Epoch = epoch };
        }
    }

    private async Task<VerifiedServer> VerifyNowAsync()
    {
        if (await TryFollowLayoutAsync().ConfigureAwait(false) is { } followed) return followed;

        // The address may lead elsewhere now than for the connections in the pools.
        sources.Clear();
        try
        {
            var connection = await sources.Reads.OpenConnectionAsync().ConfigureAwait(false);
            await using var closing = connection.ConfigureAwait(false);
            var state = await PostgresServerState.ReadAsync(connection, time, CancellationToken.None).ConfigureAwait(false);
            if (state.Faults() is [var fault, ..])
            {
                throw new ActorsSetupException($"{place} {fault}.") { IsTransient = state.OnlyAwaitsPromotion };
            }

            var server = await AcceptAsync(connection, CancellationToken.None).ConfigureAwait(false);

            // Stopping a running cluster for these would do more harm than the risk.
            foreach (var risk in state.Risks()) LogRisk(place, risk);
            if (Interlocked.Exchange(ref _logged, null) is not null) LogUsable(place);
            return server;
        }
        catch (Exception exception)
        {
            sources.Clear();
            if (Interlocked.Exchange(ref _logged, exception.Message) != exception.Message) LogUnusable(exception.Message);
            throw;
        }
    }

    private async Task<VerifiedServer> AcceptAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var server = await check.RunAsync(connection, _server, _standby, cancellationToken).ConfigureAwait(false);
        await _standby.ResetAsync(connection, cancellationToken).ConfigureAwait(false);
        lock (_gate) _server = server;
        Changed?.Invoke();
        return server;
    }

    /// <summary>Takes over a later layout on the same server. That happens several times per move, so it keeps the connections.</summary>
    private async Task<VerifiedServer?> TryFollowLayoutAsync()
    {
        if (_server is not { } before) return null;
        try
        {
            var connection = await sources.Reads.OpenConnectionAsync().ConfigureAwait(false);
            await using var closing = connection.ConfigureAwait(false);
            var facts = await StoredFacts.ReadAsync(connection, CancellationToken.None).ConfigureAwait(false);
            if (!before.HasOtherLayout(facts.Token) || facts.LayoutVersion < before.Layout?.Version) return null;

            var server = before with { Token = facts.Token, Layout = facts.Layout, Epoch = facts.Epoch };
            lock (_gate) _server = server;
            Changed?.Invoke();
            return server;
        }
        catch (NpgsqlException)
        {
            // The full check follows, and reports what is wrong.
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The database has changed, and is not used until it can be verified. {Fault}")]
    private partial void LogUnusable(string fault);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Place} is verified, and is used again.")]
    private partial void LogUsable(string place);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Place} {Risk}.")]
    private partial void LogRisk(string place, string risk);
}
