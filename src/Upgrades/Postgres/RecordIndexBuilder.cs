using Actors.Storage.Postgres;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Upgrades;

/// <summary>
/// Adds <see cref="RecordIndexes"/> to a large database, in the background. One silo builds, and another one takes over if it stops.
/// Queries are correct without the indexes, so nothing waits for this.
/// </summary>
internal sealed partial class RecordIndexBuilder(PostgresStorageOptions options, ILogger logger) : IAsyncDisposable
{
    private const string IsValid = "select indisvalid from pg_index where indexrelid = to_regclass('actors.' || $1)";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseAfterError = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stopping = new();
    private Task? _building;

    /// <summary>Begins the build if an index is missing.</summary>
    internal async Task StartAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (_building is not null) return;
        if (await FindMissingAsync(connection, cancellationToken).ConfigureAwait(false) is []) return;
        LogBuilding(connection.Database);
        _building = RepeatAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested) return;
        await _stopping.CancelAsync().ConfigureAwait(false);
        if (_building is not null) await _building.ConfigureAwait(false);
        _stopping.Dispose();
    }

    private static async Task<List<(string Name, string Definition)>> FindMissingAsync(
        NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        List<(string Name, string Definition)> missing = [];
        foreach (var index in RecordIndexes.All)
        {
            var isValid = await Sql.ScalarAsync(connection, IsValid, cancellationToken, Sql.Text(index.Name)).ConfigureAwait(false);
            if (isValid is not true) missing.Add(index);
        }

        return missing;
    }

    private async Task RepeatAsync()
    {
        // Without a pool, each attempt ends its session, and with it the advisory lock.
        var source = PostgresSources.BuildPlain(options);
        await using var closing = source.ConfigureAwait(false);
        while (!_stopping.IsCancellationRequested)
        {
            var pause = Pause;
            try
            {
                var connection = await source.OpenConnectionAsync(_stopping.Token).ConfigureAwait(false);
                await using var ending = connection.ConfigureAwait(false);
                if (await TryBuildAsync(connection).ConfigureAwait(false)) return;
            }
            catch (Exception) when (_stopping.IsCancellationRequested)
            {
                // The silo stops. Another one continues.
                return;
            }
            catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.DeadlockDetected)
            {
                // A mover has begun to build an index too. The next attempt waits for it.
            }
            catch (Exception exception)
            {
                LogFailed(exception.Message);
                pause = PauseAfterError;
            }

            await Task.Delay(pause, TimeProvider.System, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns false while another session builds an index.</summary>
    private async Task<bool> TryBuildAsync(NpgsqlConnection connection)
    {
        // The server ends the session of a silo that freezes between two statements, and with it the lock.
        await RunAsync("set idle_session_timeout = 30000").ConfigureAwait(false);

        // Two concurrent builds on one table would wait for each other.
        if (await RunAsync($"select pg_try_advisory_lock({ListIndexBuilder.AdvisoryLock})").ConfigureAwait(false) is not true) return false;

        // These wait for older transactions, but nobody waits for them. An interrupted build leaves an invalid index.
        await RunAsync(Sql.LiftLimits).ConfigureAwait(false);
        foreach (var (name, definition) in await FindMissingAsync(connection, _stopping.Token).ConfigureAwait(false))
        {
            await RunAsync($"drop index concurrently if exists actors.{name}").ConfigureAwait(false);
            await RunAsync($"create index concurrently {name} {definition}").ConfigureAwait(false);
        }

        LogBuilt(connection.Database);
        return true;

        Task<object?> RunAsync(string sql) => Sql.WithoutTimeoutAsync(connection, sql, _stopping.Token);
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Adding the indexes for jobs and tenants to the database '{Database}' in the background. "
            + "This waits for open transactions.")]
    private partial void LogBuilding(string database);

    [LoggerMessage(Level = LogLevel.Information, Message = "The database '{Database}' has the indexes for jobs and tenants.")]
    private partial void LogBuilt(string database);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Jobs or the lists of tenants are slow, because their indexes cannot be added: {Fault}. Retrying in a minute. "
            + "If a right is missing, start one silo as the owner of the tables.")]
    private partial void LogFailed(string fault);
}
