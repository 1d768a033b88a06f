using Actors.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Prepares a database at the start: waits for its server, refuses an unsafe one, and updates the schema.</summary>
/// <param name="source">The database.</param>
/// <param name="rules">The rules of the start.</param>
/// <param name="time">The clock for the timeout.</param>
/// <param name="logger">Logs waiting, and risks that are accepted.</param>
internal sealed partial class PostgresStart(NpgsqlDataSource source, PostgresStartRules rules, TimeProvider time, ILogger logger)
{
    private const string IdleInTransactionTimeout = "25P03";
    private const int StallsMax = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private bool _wasChecked;

    private string Place { get; } = PostgresFaults.Place(new NpgsqlConnectionStringBuilder(source.ConnectionString));

    /// <param name="migrate">Updates the schema. It is repeated if the connection is lost, so it must be a single transaction.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    internal async Task RunAsync(Func<NpgsqlConnection, CancellationToken, Task> migrate, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var stalls = 0;
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                var connection = await OpenAsync(cancellationToken).ConfigureAwait(false);
                await using (connection.ConfigureAwait(false))
                {
                    await CheckAsync(connection, cancellationToken).ConfigureAwait(false);
                    await migrate(connection, cancellationToken).ConfigureAwait(false);
                    return;
                }
            }
            catch (PostgresException exception) when (exception.SqlState == IdleInTransactionTimeout && ++stalls <= StallsMax)
            {
                // The server is there, so the timeout of the start does not apply. The stall may have been longer than that.
                LogStalled(logger, Place);
            }
            catch (NpgsqlException exception)
            {
                var waits = PostgresFaults.MayPass(exception) && time.GetElapsedTime(started) < rules.StartTimeout;
                var fault = PostgresFaults.Explain(exception, rules.Schema);
                var isTransient = PostgresFaults.IsTransient(exception);
                if (!waits) throw new ActorsSetupException($"{Place} cannot be used: {fault}", exception) { IsTransient = isTransient };
                if (attempt == 0) LogWaiting(logger, Place, rules.StartTimeout, exception.Message);
            }

            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception fault) when (PostgresConnections.IsFileFault(fault))
        {
            throw PostgresConnections.ExplainFile(fault);
        }
    }

    private async Task CheckAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var server = await PostgresServerState.ReadAsync(connection, time, cancellationToken).ConfigureAwait(false);
        if (server.Faults() is { Count: > 0 } faults)
        {
            throw new ActorsSetupException(Lines(faults, ".")) { IsTransient = server.OnlyAwaitsPromotion };
        }

        // A start has several steps, and each checks its connection.
        var warns = !_wasChecked;
        _wasChecked = true;
        if (warns && server.ClockIsOff) LogClock(logger, Place, server.Clock);
        if (server.Risks() is not { Count: > 0 } risks) return;
        if (!rules.AllowUnsafe)
        {
            var variable = $"{rules.Section.Replace(":", "__", StringComparison.Ordinal)}__AllowUnsafe";
            throw new ActorsSetupException(Lines(risks, $". To use it anyway, set {rules.Section}:AllowUnsafe ({variable}) to true."))
            { IsTransient = server.HasOnlyWrongClock };
        }

        if (!warns) return;
        foreach (var risk in risks) LogUnsafe(logger, Place, risk, rules.Section);
    }

    private string Lines(List<string> faults, string end) => string.Join('\n', faults.Select(fault => $"{Place} {fault}{end}"));

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Place} cannot be reached yet: {Fault} Waiting for up to {Timeout}.")]
    private static partial void LogWaiting(ILogger logger, string place, TimeSpan timeout, string fault);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Place} has rolled back a transaction of the start, because this process was stalled for seconds. Trying again.")]
    private static partial void LogStalled(ILogger logger, string place);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Place} {Risk}. It is used anyway because {Section}:AllowUnsafe is set.")]
    private static partial void LogUnsafe(ILogger logger, string place, string risk, string section);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Place} has a clock that differs from this machine's by {Difference}. Synchronize both clocks (NTP).")]
    private static partial void LogClock(ILogger logger, string place, TimeSpan difference);
}

/// <summary>The rules for the start of a database.</summary>
/// <param name="Section">The settings section for the messages, such as Actors:Storage.</param>
/// <param name="Schema">The schema that is created.</param>
/// <param name="StartTimeout">How long to wait for a server that is not reachable or is a standby.</param>
/// <param name="AllowUnsafe">Whether to use a server that may lose acknowledged data.</param>
internal sealed record PostgresStartRules(string Section, string Schema, TimeSpan StartTimeout, bool AllowUnsafe);
