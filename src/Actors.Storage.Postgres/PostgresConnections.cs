using System.Diagnostics;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>What the store, membership and backups all do with a user's address, so that it works for each of them or for none.</summary>
internal static class PostgresConnections
{
    private const int KeepAliveSeconds = 10;
    private const string Multiplexing = "Multiplexing";

    /// <summary>Replaces the options that are ours to choose.</summary>
    /// <param name="text">The address.</param>
    /// <param name="isLongSilent">Whether connections wait without a time limit. Only probes then notice a server that is gone.</param>
    internal static void Adapt(NpgsqlConnectionStringBuilder text, bool isLongSilent = false)
    {
        var hosts = text.Host!.Split(',', StringSplitOptions.TrimEntries);

        // A standby would also answer reads, but with outdated data. Npgsql refuses this option for a single host.
        text.TargetSessionAttributes = hosts.Length > 1 ? "primary" : null;

        // Sessions have settings and locks of their own. Npgsql 11 has no property for this option, and refuses its keyword.
        if (text.ShouldSerialize(Multiplexing)) text.Remove(Multiplexing);
        text.MinPoolSize = 0;

        // Npgsql's default looks for a ticket at each connection, and writes to standard error where the library of Kerberos is missing.
        var isChosen = text.ShouldSerialize("GSS Encryption Mode") || Environment.GetEnvironmentVariable("PGGSSENCMODE") is not null;
        if (!isChosen) text.GssEncryptionMode = GssEncryptionMode.Disable;

        if (hosts.Any(IsSocket))
        {
            // Npgsql would set these on a Unix socket too, which refuses them.
            text.TcpKeepAliveTime = 0;
            text.TcpKeepAliveInterval = 0;
        }
        else if (isLongSilent && text.TcpKeepAliveTime == 0)
        {
            text.TcpKeepAliveTime = KeepAliveSeconds;
        }
    }

    /// <summary>Returns a builder with every way to sign in, and without the types that the store does not use.</summary>
    internal static NpgsqlSlimDataSourceBuilder CreateSlim(string connectionString, bool isLongSilent)
    {
        var builder = new NpgsqlSlimDataSourceBuilder(connectionString).EnableTransportSecurity().EnableIntegratedSecurity();
        var text = builder.ConnectionStringBuilder;
        Adapt(text, isLongSilent);
        builder.ConfigureTracing(TraceOnlyRequests);
        return TakePfx(text) is { } identify ? builder.UseSslClientAuthenticationOptionsCallback(identify) : builder;
    }

    /// <summary>If the application listens to Npgsql, every poll and heartbeat would otherwise start a trace.</summary>
    internal static void TraceOnlyRequests(NpgsqlTracingOptionsBuilder tracing) => tracing
        .ConfigureCommandFilter(static _ => IsTraced())
        .ConfigureBatchFilter(static _ => IsTraced())
        .ConfigureCopyOperationFilter(static _ => IsTraced())
        .EnablePhysicalOpenTracing(false);

    /// <summary>
    /// Takes a PFX file out of the address, and returns the callback that reads it for each connection; null if there is none. Npgsql
    /// would send the certificate at one position, which is that of the authority in a file of OpenSSL.
    /// </summary>
    internal static Action<SslClientAuthenticationOptions>? TakePfx(NpgsqlConnectionStringBuilder text)
    {
        // On Windows, a key is a file until it is disposed, and only Npgsql knows when a connection ends.
        if (OperatingSystem.IsWindows() || text.SslCertificate is not { } path || !IsPfx(path)) return null;
        var password = text.SslPassword;
        text.SslCertificate = null;
        return options =>
        {
            var chain = ReadPfx(path, password);
            options.ClientCertificateContext = SslStreamCertificateContext.Create(chain[0], [.. chain[1..]], offline: true);
        };
    }

    internal static bool IsPfx(string path) => path.EndsWith(".pfx", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the certificate that has the key, and then its authorities.</summary>
    internal static X509Certificate2[] ReadPfx(string path, string? password)
    {
        var all = X509CertificateLoader.LoadPkcs12CollectionFromFile(path, password, X509KeyStorageFlags.Exportable);
        if (!all.Any(certificate => certificate.HasPrivateKey)) throw new CryptographicException($"'{path}' has no private key.");
        return [.. all.OrderByDescending(certificate => certificate.HasPrivateKey)];
    }

    /// <summary>Whether opening a connection has failed at a file that the address names. Npgsql does not wrap these errors.</summary>
    internal static bool IsFileFault(Exception exception)
        => exception is IOException or UnauthorizedAccessException or CryptographicException or FormatException
            or NotSupportedException { Source: "System.Net.Security" };

    internal static UnusableServerException ExplainFile(Exception fault) => new(
        $"A file of its address cannot be read: {fault.Message.TrimEnd('.')}",
        "Check Passfile, SSL Certificate, SSL Key and SSL Password.",
        mayPass: false,
        fault);

    private static bool IsTraced() => Activity.Current is { Recorded: true };

    private static bool IsSocket(string host) => host.StartsWith('@') || Path.IsPathRooted(host);
}
