using System.Data;
using Actors.Storage.Postgres;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Upgrades;

/// <summary>
/// Adds the column for the metadata of events to a database that is in use. It is no step of the schema, because the silo may
/// lack the right to alter the table. See "Metadata of events" in src/Upgrades/README.md.
/// </summary>
internal sealed partial class MetadataColumn(PostgresStorageOptions options, ILogger logger) : IAsyncDisposable
{
    /// <summary>Changes only the catalog, however large the table is.</summary>
    internal const string Add = "alter table actors.event add column if not exists metadata text";

    internal const string Exists =
        "select exists (select from pg_attribute where attrelid = 'actors.event'::regclass and attname = 'metadata')";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseAfterError = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stopping = new();
    private Task? _repeating;
    private string? _loggedFault;
    private volatile bool _isMissing;

    /// <summary>Whether the last attempt has failed. Another silo may have added the column since.</summary>
    internal bool IsMissing => _isMissing;

    /// <summary>The value in the row <c>e</c>. The second form is slow, but does not miss what another silo has begun to write.</summary>
    internal string Value => _isMissing ? "(to_jsonb(e) ->> 'metadata')" : "e.metadata";

    // The server must give up before the driver does, which would close the connection.
    private string VacuumWaitMax => PostgresSources.Milliseconds(options.CommandTimeout / 2);

    /// <summary>Makes one attempt, and further ones in the background. Call it before the database serves requests.</summary>
    internal async Task StartAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (_repeating is not null) return;
        try
        {
            await AddAsync(connection, cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException exception) when (connection.State == ConnectionState.Open)
        {
            _isMissing = true;
            _repeating = RepeatAsync(Report(exception));
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested) return;
        await _stopping.CancelAsync().ConfigureAwait(false);
        if (_repeating is not null) await _repeating.ConfigureAwait(false);
        _stopping.Dispose();
    }

    private async Task RepeatAsync(TimeSpan pause)
    {
        var source = PostgresSources.BuildPlain(options);
        await using var closing = source.ConfigureAwait(false);
        while (_isMissing)
        {
            try
            {
                await Task.Delay(pause, TimeProvider.System, _stopping.Token).ConfigureAwait(false);
                var connection = await source.OpenConnectionAsync(_stopping.Token).ConfigureAwait(false);
                await using (connection.ConfigureAwait(false)) await AddAsync(connection, _stopping.Token).ConfigureAwait(false);
                _isMissing = false;
                LogAdded();
            }
            catch (Exception) when (_stopping.IsCancellationRequested)
            {
                // The silo stops. Another one continues.
                return;
            }
            catch (Exception exception)
            {
                pause = Report(exception);
            }
        }
    }

    private async Task AddAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        // Asked first, because only the owner may alter the table.
        if (await Sql.ScalarAsync(connection, Exists, cancellationToken).ConfigureAwait(false) is true) return;

        // Autovacuum yields only to a statement that has waited for deadlock_timeout. The first lock waits that long, and blocks no writer.
        // Writers queue behind the second one, so it gives up before they do.
        var patience = PostgresSources.Milliseconds(options.LockTimeout / 2);
        var add =
            $"""
            do $$ begin
                perform set_config('lock_timeout', least(setting::bigint + 1000, {VacuumWaitMax})::text, true)
                from pg_settings where name = 'deadlock_timeout';
                lock table actors.event in share update exclusive mode;
                set local lock_timeout = {patience};
                {Add};
            end $$
            """;
        await Sql.ScalarAsync(connection, add, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns how long to wait before the next attempt.</summary>
    private TimeSpan Report(Exception exception)
    {
        var fault = (exception as PostgresException)?.MessageText ?? exception.Message;
        if (fault != _loggedFault) LogMissing(fault);
        _loggedFault = fault;
        return exception is PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege } ? PauseAfterError : Pause;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The column 'metadata' cannot be added to actors.event yet: {Fault}. Retrying. Meanwhile, events lose their traces, and "
            + "events with a context are refused. A backup or a manual vacuum delays this. If a right is missing, start one silo as "
            + "the owner.")]
    private partial void LogMissing(string fault);

    [LoggerMessage(Level = LogLevel.Information, Message = "The table actors.event has the column 'metadata'.")]
    private partial void LogAdded();
}
