using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Where the tables of a store are. A restore changes at least one part, unless it copies the server's files.</summary>
/// <param name="System">The system identifier of the server, which its standbys share.</param>
/// <param name="Timeline">Changes with point-in-time recovery, and when a standby is promoted.</param>
/// <param name="Tables">The object ids of the database and of the table <c>meta</c>.</param>
internal sealed record ServerStamp(string System, string Timeline, string Tables)
{
    internal const string TablesSql =
        "concat((select oid from pg_database where datname = current_database()), '.', 'actors.meta'::regclass::oid)";

    private const string Unknown = "?";

    /// <summary>Must not run in a transaction: a refused function would end it.</summary>
    internal static async Task<ServerStamp> ReadAsync(NpgsqlConnection connection, CancellationToken cancellationToken) => new(
        await TryReadAsync(connection, "select system_identifier::text from pg_control_system()", cancellationToken).ConfigureAwait(false),
        await TryReadAsync(connection, "select left(pg_walfile_name('0/10000000'), 8)", cancellationToken).ConfigureAwait(false),
        (string)(await Sql.ScalarAsync(connection, $"select {TablesSql}", cancellationToken).ConfigureAwait(false))!);

    /// <summary>A text that is no stamp differs from every stamp.</summary>
    internal static ServerStamp Parse(string text)
        => text.Split('/') is [var system, var timeline, var tables] ? new ServerStamp(system, timeline, tables) : new("", "", "");

    internal bool IsComplete => System != Unknown && Timeline != Unknown;

    internal bool HasOtherTables(ServerStamp other) => Differs(System, other.System) || Tables != other.Tables;

    internal bool HasOtherTimeline(ServerStamp other) => Differs(Timeline, other.Timeline);

    /// <summary>Whether a stamp of the same tables should replace this one.</summary>
    internal bool IsOutdatedBy(ServerStamp other) => HasOtherTimeline(other) || (other.IsComplete && !IsComplete);

    public override string ToString() => $"{System}/{Timeline}/{Tables}";

    private static bool Differs(string one, string other) => one != other && one != Unknown && other != Unknown;

    private static async Task<string> TryReadAsync(NpgsqlConnection connection, string sql, CancellationToken cancellationToken)
    {
        try
        {
            return (string?)await Sql.ScalarAsync(connection, sql, cancellationToken).ConfigureAwait(false) ?? Unknown;
        }
        catch (PostgresException exception) when (IsWithheld(exception))
        {
            // The caller warns that some restores cannot be noticed.
            return Unknown;
        }
    }

    // Managed servers revoke or lack such functions. Another error must not be taken for that, or a restore could be overlooked.
    internal static bool IsWithheld(PostgresException exception) => exception.SqlState is PostgresErrorCodes.InsufficientPrivilege
        or PostgresErrorCodes.UndefinedFunction
        or PostgresErrorCodes.FeatureNotSupported
        or PostgresErrorCodes.ObjectNotInPrerequisiteState;
}
