using System.Globalization;
using Actors.Storage.Backups;
using Npgsql;

namespace Actors.Storage.Postgres.Backups;

/// <summary>Passes an address to PostgreSQL's programs in their environment, which other users cannot read.</summary>
internal static class LibpqVariables
{
    // Where Linux distributions and macOS keep the authorities that the system trusts.
    private static readonly string[] SystemAuthorities =
        ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/cert.pem"];

    /// <summary>Returns the variables for the server of an open connection, which is one of the address's hosts.</summary>
    internal static Dictionary<string, string?> Of(NpgsqlConnectionStringBuilder address, NpgsqlConnection connection)
    {
        if (!string.IsNullOrEmpty(address.SslPassword))
        {
            throw new StoreTaskException(
                StoreTaskFault.Invalid, "pg_dump cannot be given the SSL Password of the address. Use a PEM key that has no password.");
        }

        // Like Npgsql, libpq takes what the address lacks from the environment.
        var given = new Dictionary<string, string?>
        {
            ["PGHOST"] = connection.Host,
            ["PGPORT"] = connection.Port.ToString(CultureInfo.InvariantCulture),
            ["PGDATABASE"] = connection.Database,
            ["PGUSER"] = address.Username,
            ["PGPASSWORD"] = address.Password,
            ["PGPASSFILE"] = address.Passfile,
            ["PGOPTIONS"] = address.Options,
            ["PGAPPNAME"] = "actors-store",
            ["PGCONNECT_TIMEOUT"] = address.Timeout.ToString(CultureInfo.InvariantCulture),
            ["PGSSLMODE"] = address.SslMode.ToString().ToLowerInvariant().Replace("verify", "verify-", StringComparison.Ordinal),
            ["PGSSLROOTCERT"] = address.RootCertificate ?? DefaultAuthorities(address),
            ["PGSSLCERT"] = address.SslCertificate,
            ["PGSSLKEY"] = address.SslKey,
            ["PGSSLNEGOTIATION"] = address.SslNegotiation == SslNegotiation.Direct ? "direct" : null,
            ["PGCHANNELBINDING"] = address.ChannelBinding.ToString().ToLowerInvariant(),
            ["PGGSSENCMODE"] = address.GssEncryptionMode.ToString().ToLowerInvariant(),
            ["PGKRBSRVNAME"] = address.KerberosServiceName,
        };
        var variables = given.Where(variable => !string.IsNullOrEmpty(variable.Value)).ToDictionary();

        // Npgsql ignores these. They would lead the program to another server.
        foreach (var name in new[] { "PGSERVICE", "PGHOSTADDR", "PGTARGETSESSIONATTRS", "PGCLUSTER" }) variables[name] = null;
        return variables;
    }

    /// <summary>Without a file of authorities, Npgsql trusts those of the system, and libpq fails.</summary>
    private static string? DefaultAuthorities(NpgsqlConnectionStringBuilder address)
    {
        if (address.SslMode is not (SslMode.VerifyCA or SslMode.VerifyFull)) return null;
        if (Environment.GetEnvironmentVariable("PGSSLROOTCERT") is not null) return null;
        var own = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".postgresql", "root.crt");
        return SystemAuthorities.Prepend(own).FirstOrDefault(File.Exists) ?? "system";
    }
}
