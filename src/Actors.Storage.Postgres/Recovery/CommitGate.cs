using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// The advisory lock that every commit holds shared. Whoever holds it exclusively knows that no commit is running. See
/// src/Actors.Storage/Recovery/README.md.
/// </summary>
internal static class CommitGate
{
    internal const long Key = 0x4163746F727347; // "ActorsG"

    internal static readonly string Close = $"select pg_advisory_xact_lock({Key})";

    /// <summary>A change of the token must do this behind the gate, for <see cref="TryEnter"/>.</summary>
    internal const string ReplaceStamp = $"update actors.meta set value = value where key = '{MetaKeys.Stamp}'";

    private static readonly string EnterText = $"select set_config('lock_timeout', $1, true), pg_advisory_xact_lock_shared({Key})";

    /// <summary>The first statement of a commit. The guard must be another one, because it needs a snapshot from after the wait.</summary>
    /// <param name="timeout">How long this and later statements wait for a lock. Zero disables the limit.</param>
    internal static NpgsqlBatchCommand Enter(TimeSpan timeout) => Sql.Command(EnterText, Sql.Text(PostgresSources.Milliseconds(timeout)));

    /// <summary>
    /// Gate and guard as a condition of a commit's only statement. It is false if the gate is not open at once, if the guard would fail, or
    /// if the stamp was replaced since the statement's snapshot: <c>xmax</c> shows that regardless of the snapshot.
    /// </summary>
    /// <param name="token">The parameter that has <see cref="VerifiedServer.Token"/>.</param>
    internal static string TryEnter(string token) =>
        $"""
        (select case when pg_try_advisory_xact_lock_shared({Key}) then (
            select m.xmax = 0 and {StoredFacts.TokenSql} = {token} from actors.meta m where m.key = '{MetaKeys.Stamp}') end)
        """;
}
