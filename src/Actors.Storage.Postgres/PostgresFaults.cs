using System.Security.Authentication;
using System.Security.Cryptography;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Explains failures to use a database.</summary>
internal static class PostgresFaults
{
    internal const string KerberosAdvice
        = "The connection needs Kerberos. Give this process a ticket (kinit) or a keytab (KRB5_CLIENT_KTNAME), or sign in with a password.";

    /// <summary>Returns the beginning of the messages.</summary>
    internal static string Place(NpgsqlConnectionStringBuilder to) => $"PostgreSQL at {to.Host}:{to.Port}, database '{to.Database}',";

    /// <summary>Whether a retry may help: the server is down, is starting or stopping, is a standby, or has no free connections.</summary>
    internal static bool MayPass(NpgsqlException exception)
    {
        if (FindUnusable(exception) is { } unusable) return unusable.MayPass;
        if (exception is not PostgresException refused) return true;
        if (IsUnsupportedParameter(refused)) return false;
        return refused.SqlState is ['5', '7', 'P', ..] or PostgresErrorCodes.TooManyConnections or ['0', '8', ..];
    }

    /// <summary>
    /// Whether a later start may succeed, as after a full disk or a lock's timeout. It cannot after a refused login (28), without the
    /// database or its schema (3D, 3F), or without a right or a feature (42, 0A).
    /// </summary>
    internal static bool IsTransient(NpgsqlException exception)
    {
        if (MayPass(exception)) return true;
        if (exception is not PostgresException refused || IsUnsupportedParameter(refused)) return false;
        return refused.SqlState[..2] is not ("28" or "3D" or "3F" or "42" or "0A");
    }

    /// <summary>Returns what is wrong and what to do about it.</summary>
    /// <param name="exception">The failure.</param>
    /// <param name="schema">The schema that the user must be able to create.</param>
    internal static string Explain(NpgsqlException exception, string schema)
        => FindUnusable(exception)?.Message ?? $"{exception.Message}. {Advice(exception, schema)}";

    /// <summary>Returns what to do about a failure.</summary>
    /// <param name="exception">The failure.</param>
    /// <param name="schema">The schema that the user must be able to create.</param>
    internal static string Advice(NpgsqlException exception, string schema) => (exception as PostgresException)?.SqlState switch
    {
        PostgresErrorCodes.InvalidPassword => "The password is wrong or has expired (VALID UNTIL). Correct the connection string, or set a new password.",
        PostgresErrorCodes.InvalidAuthorizationSpecification => "Check that the user exists and that pg_hba.conf allows it to connect from this machine.",
        PostgresErrorCodes.InvalidCatalogName => "Create the database with ENCODING 'UTF8', or use another one.",
        PostgresErrorCodes.InsufficientPrivilege
            => $"If the schema '{schema}' is missing, create it for the user (CREATE SCHEMA {schema} AUTHORIZATION name), "
                + "or allow the user to create it. If its tables belong to another user, start once as that user.",
        PostgresErrorCodes.ProtocolViolation when IsUnsupportedParameter(exception)
            => "A pooler refuses a part of the connection string. Remove Options and Search Path from it, and unset PGOPTIONS.",
        PostgresErrorCodes.DiskFull => "The server's disk is full. Free some space.",
        _ when IsKerberos(exception) => KerberosAdvice,
        _ when ExplainTls(exception) is { } advice => advice,
        _ => $"Check that the server is running, that the database exists, and that the user can connect and create the schema '{schema}'.",
    };

    // Npgsql has no type for these failures.
    internal static bool IsKerberos(NpgsqlException exception)
        => exception is not PostgresException && exception.Message.Contains(" GSS", StringComparison.Ordinal);

    /// <summary>Returns the cause of a failed handshake, and what to do; null for another failure.</summary>
    internal static string? ExplainTls(NpgsqlException exception)
    {
        if (exception.InnerException is not (AuthenticationException or CryptographicException or FileNotFoundException)) return null;
        return $"{exception.InnerException.Message.TrimEnd('.')}. Check the host name and the root certificate of the address.";
    }

    // PgBouncer reports all of its own errors with one code.
    private static bool IsUnsupportedParameter(NpgsqlException exception)
        => exception.Message.Contains("unsupported startup parameter", StringComparison.Ordinal);

    // Npgsql wraps the errors of a password provider, and those of several hosts.
    private static UnusableServerException? FindUnusable(Exception? exception) => exception switch
    {
        null => null,
        UnusableServerException unusable => unusable,
        AggregateException all => all.InnerExceptions.Select(FindUnusable).FirstOrDefault(found => found is not null),
        _ => FindUnusable(exception.InnerException),
    };
}
