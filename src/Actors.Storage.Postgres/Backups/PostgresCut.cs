using System.Diagnostics;
using Actors.Storage.Backups;
using Actors.Upgrades;
using Npgsql;

namespace Actors.Storage.Postgres.Backups;

/// <summary>Takes snapshots of several databases while no commit runs in any of them. See README.md in this folder.</summary>
internal static class PostgresCut
{
    private const int AttemptsMax = 40;
    private const int WaitMinMilliseconds = 10;

    // The server opens the gates of a command that is frozen for this long.
    private const int IdleMaxMilliseconds = 500;

    private const string IdleTimeoutState = "25P03";
    private const string BeginSnapshot = "begin isolation level repeatable read, read only";
    private const string ExportSnapshot = "select pg_export_snapshot()";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Begins a transaction on each of the readers, and returns the names of their snapshots.</summary>
    internal static IReadOnlyList<string> Take(IReadOnlyList<PostgresStorageOptions> databases, PostgresLinks readers)
    {
        if (readers is [var only])
        {
            only.Run(BeginSnapshot);
            return [(string)only.Run(ExportSnapshot)!];
        }

        RequirePrimaries(readers);
        if (readers.FirstOrDefault(reader => reader.Run(EarlierSilos.HasUngatedWriters) is true) is { } ungated)
        {
            throw RefuseUngated(ungated);
        }

        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            using (var gates = PostgresLinks.Open(databases))
            {
                if (TryTake(gates, readers, WaitOf(attempt)) is { } snapshots) return snapshots;
            }

            foreach (var reader in readers) reader.Run("rollback");
            Thread.Sleep(Pause);
        }

        throw new StoreTaskException(
            StoreTaskFault.Unavailable,
            $"In {AttemptsMax} attempts, there was no instant without a commit in all databases. Check for commits that wait for a "
            + "standby or a lock (pg_stat_activity), and repeat the command.");
    }

    /// <summary>How long to wait for the running commits of all databases. Longer only where short waits keep failing.</summary>
    private static int WaitOf(int attempt) => attempt switch
    {
        < 20 => 50,
        < 30 => 200,
        _ => 400,
    };

    /// <summary>Returns null if a gate was not obtained in time, or was lost.</summary>
    private static List<string>? TryTake(PostgresLinks gates, PostgresLinks readers, int waitMilliseconds)
    {
        // Whatever can be done before the pause, including the slow first call in each session.
        foreach (var reader in readers) reader.Run($"begin; {ExportSnapshot}; commit; {BeginSnapshot}");
        foreach (var gate in gates) gate.Run($"set idle_in_transaction_session_timeout = {IdleMaxMilliseconds}");

        var started = Stopwatch.GetTimestamp();
        foreach (var gate in gates)
        {
            var left = Math.Max(WaitMinMilliseconds, waitMilliseconds - (int)Stopwatch.GetElapsedTime(started).TotalMilliseconds);
            if (!TryRun(gate, $"begin; set local lock_timeout = {left}; select pg_advisory_xact_lock({CommitGate.Key})")) return null;
        }

        List<string> snapshots = [.. readers.Select(reader => (string)reader.Run(ExportSnapshot)!)];

        // A transaction that can still commit has held its gate all the time.
        return gates.All(gate => TryRun(gate, "commit")) ? snapshots : null;
    }

    private static bool TryRun(PostgresLink gate, string sql)
    {
        try
        {
            gate.Run(sql);
            return true;
        }
        catch (StoreTaskException fault) when (fault.Fault == StoreTaskFault.Unavailable || IsTimeout(fault.InnerException))
        {
            return false;
        }
    }

    private static bool IsTimeout(Exception? fault)
        => fault is PostgresException { SqlState: PostgresErrorCodes.LockNotAvailable or IdleTimeoutState };

    private static void RequirePrimaries(PostgresLinks readers)
    {
        if (readers.FirstOrDefault(reader => reader.Run("select pg_is_in_recovery()") is true) is not { } standby) return;
        throw new StoreTaskException(
            StoreTaskFault.Conflict, $"{standby.Place} is a standby, so it cannot have the same instant as the others. Use its primary.");
    }

    private static StoreTaskException RefuseUngated(PostgresLink database) => new(
        StoreTaskFault.Conflict,
        $"{database.Place} is used by silos of an earlier release. They cannot be paused, so the databases of the backup would not fit "
        + "together. Stop these silos.");
}
