using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// The advisory lock that every commit holds shared. Whoever holds it exclusively knows that no commit is running. See
/// src/Actors.Storage/Recovery/README.md.
/// </summary>
internal static class CommitGate
{
    internal const long Key = 0x4163746F727347; // "ActorsG"

    /// <summary>True in a transaction that has entered. The commits of earlier builds never do.</summary>
    internal const string IsEntered = "current_setting('actors.entered', true) is not distinct from 'on'";

    internal static readonly string Close = $"select pg_advisory_xact_lock({Key})";

    /// <summary>The first statement of a commit. The guard must be another one, because it needs a snapshot from after the wait.</summary>
    /// <param name="timeout">How long this and later statements wait for a lock. Zero disables the limit.</param>
    internal static NpgsqlBatchCommand Enter(TimeSpan timeout) => Sql.Command(
        EnterText, Sql.Text(PostgresSources.Milliseconds(timeout)));

    private static readonly string EnterText =
        $"select set_config('lock_timeout', $1, true), set_config('actors.entered', 'on', true), pg_advisory_xact_lock_shared({Key})";
}
