using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Explains failures to use a database.</summary>
internal static class PostgresFaults
{
    /// <summary>Returns the beginning of the messages.</summary>
    internal static string Place(NpgsqlConnectionStringBuilder to) => $"PostgreSQL at {to.Host}:{to.Port}, database '{to.Database}',";

    /// <summary>Whether a retry may help: the server cannot be reached, is starting or stopping, or has no free connections.</summary>
    internal static bool MayPass(NpgsqlException exception)
        => exception is not PostgresException refused || refused.SqlState is ['5', '7', 'P', ..] or PostgresErrorCodes.TooManyConnections or ['0', '8', ..];

    /// <summary>Returns what to do about a failure.</summary>
    /// <param name="exception">The failure.</param>
    /// <param name="schema">The schema that the user must be able to create.</param>
    internal static string Advice(NpgsqlException exception, string schema) => (exception as PostgresException)?.SqlState switch
    {
        PostgresErrorCodes.InvalidPassword => "The password is wrong or has expired (VALID UNTIL). Correct the connection string, or set a new password.",
        PostgresErrorCodes.InvalidAuthorizationSpecification => "Check that the user exists and that pg_hba.conf allows it to connect from this machine.",
        PostgresErrorCodes.InvalidCatalogName => "Create the database with ENCODING 'UTF8', or use another one.",
        PostgresErrorCodes.InsufficientPrivilege
            => $"Allow the user to create the schema '{schema}' if it is missing. Otherwise start once as the owner of its tables.",
        PostgresErrorCodes.DiskFull => "The server's disk is full. Free some space.",
        _ => $"Check that the server is running, that the database exists, and that the user can connect and create the schema '{schema}'.",
    };
}
