using Actors.Storage.Postgres;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Upgrades;

/// <summary>
/// Adds <see cref="ListIndexSchema"/> to a database that is in use, in the background. One silo builds, and the others wait for the result.
/// Every part can be interrupted and repeated.
/// </summary>
internal sealed partial class ListIndexBuilder(NpgsqlDataSource source, PostgresStorageOptions options, ILogger logger) : IAsyncDisposable
{
    internal const long AdvisoryLock = 0x4163746F72734C; // "ActorsL"

    private const string HasTable = "select to_regclass('actors.record_tag') is not null";
    private const string IsMarked = "select exists (select from actors.meta where key = 'list_indexes')";
    private const string HasIndex = "select indisvalid from pg_index where indexrelid = to_regclass('actors.record_start')";

    private static readonly TimeSpan StartDelayMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseAfterError = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stopping = new();
    private Task? _building;
    private bool _hasLogged;
    private volatile bool _hasColumn;
    private volatile bool _isComplete;

    /// <summary>Whether records can be written with their start.</summary>
    internal bool HasColumn => _hasColumn;

    /// <summary>Whether lists can use the indexes.</summary>
    internal bool IsComplete => _isComplete;

    // Writers queue behind a statement that waits for a lock, so it gives up before they do.
    private string GiveWay => $"set lock_timeout = {PostgresSources.Milliseconds(options.LockTimeout / 2)}";

    /// <summary>Waits briefly, so that a small database has the indexes when its silo is ready.</summary>
    internal async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_building is not null) return;
        var first = AttemptAsync();
        _building = RepeatAsync(first);
        await Task.WhenAny(first, Task.Delay(StartDelayMax, TimeProvider.System, cancellationToken)).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested) return;
        await _stopping.CancelAsync().ConfigureAwait(false);
        if (_building is not null) await _building.ConfigureAwait(false);
        _stopping.Dispose();
    }

    private async Task RepeatAsync(Task<TimeSpan> first)
    {
        var pause = await first.ConfigureAwait(false);
        while (!_isComplete && !_stopping.IsCancellationRequested)
        {
            await Task.Delay(pause, TimeProvider.System, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            pause = await AttemptAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Returns how long to wait before the next attempt.</summary>
    private async Task<TimeSpan> AttemptAsync()
    {
        try
        {
            var connection = await source.OpenConnectionAsync(_stopping.Token).ConfigureAwait(false);
            await using (connection.ConfigureAwait(false)) await CompleteAsync(connection).ConfigureAwait(false);
            return Pause;
        }
        catch (Exception) when (_stopping.IsCancellationRequested)
        {
            // The silo stops. Another one continues.
            return Pause;
        }
        catch (PostgresException exception) when (IsLocked(exception))
        {
            return Pause;
        }
        catch (Exception exception)
        {
            LogFailed(exception.Message);
            return PauseAfterError;
        }
        finally
        {
            // Ends the session, with its advisory lock and its settings.
            source.Clear();
        }
    }

    private async Task CompleteAsync(NpgsqlConnection connection)
    {
        _hasColumn = await RunAsync(connection, HasTable).ConfigureAwait(false) is true;
        if (await RunAsync(connection, IsMarked).ConfigureAwait(false) is not true)
        {
            if (await RunAsync(connection, $"select pg_try_advisory_lock({AdvisoryLock})").ConfigureAwait(false) is not true) return;
            await BuildAsync(connection).ConfigureAwait(false);
        }

        // Fails if this user may not read the table.
        await RunAsync(connection, "select 1 from actors.record_tag limit 1").ConfigureAwait(false);
        _hasColumn = true;
        _isComplete = true;
    }

    private async Task BuildAsync(NpgsqlConnection connection)
    {
        if (!_hasLogged) LogBuilding(connection.Database);
        _hasLogged = true;
        await RunAsync(connection, Sql.LiftLimits).ConfigureAwait(false);
        if (await RunAsync(connection, HasTable).ConfigureAwait(false) is not true)
        {
            await RunAsync(connection, GiveWay).ConfigureAwait(false);
            await RunAsync(connection, ListIndexSchema.Additions).ConfigureAwait(false);
        }

        _hasColumn = true;
        if (await RunAsync(connection, HasIndex).ConfigureAwait(false) is not true)
        {
            // These wait for older transactions, but nobody waits for them. An interrupted build leaves an invalid index.
            await RunAsync(connection, Sql.LiftLimits).ConfigureAwait(false);
            await RunAsync(connection, "drop index concurrently if exists actors.record_start").ConfigureAwait(false);
            await RunAsync(connection, $"create index concurrently {ListIndexSchema.Index}").ConfigureAwait(false);
        }

        await CopyTagsAsync(connection).ConfigureAwait(false);
        await RunAsync(connection, ListIndexSchema.MarkComplete).ConfigureAwait(false);
        LogBuilt(connection.Database);
    }

    private async Task CopyTagsAsync(NpgsqlConnection connection)
    {
        await RunAsync(connection, GiveWay).ConfigureAwait(false);
        string[]? after = ["", ""];
        while (after is not null)
        {
            try
            {
                after = (string[]?)await RunAsync(connection, ListIndexSchema.CopyTags, after).ConfigureAwait(false);
            }
            catch (PostgresException exception) when (IsLocked(exception))
            {
                await Task.Delay(options.LockTimeout, TimeProvider.System, _stopping.Token).ConfigureAwait(false);
            }
        }
    }

    private static bool IsLocked(PostgresException exception)
        => exception.SqlState is PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.DeadlockDetected;

    private Task<object?> RunAsync(NpgsqlConnection connection, string sql, params string[] arguments)
        => Sql.WithoutTimeoutAsync(connection, sql, _stopping.Token, [.. arguments.Select(Sql.Text)]);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Adding the indexes for lists to the database '{Database}' in the background. This waits for open transactions.")]
    private partial void LogBuilding(string database);

    [LoggerMessage(Level = LogLevel.Information, Message = "The database '{Database}' has the indexes for lists.")]
    private partial void LogBuilt(string database);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Lists by tag or start time are slow, because their indexes cannot be added or read: {Fault}. Retrying in a minute. "
            + "If a right is missing, start one silo as the owner of the tables, and grant select on actors.record_tag to this user.")]
    private partial void LogFailed(string fault);
}
