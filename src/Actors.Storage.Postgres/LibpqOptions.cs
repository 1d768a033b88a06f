using System.Text.RegularExpressions;
using Actors.Input;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Translates the two forms of address that psql and hosting providers use into the options of Npgsql.</summary>
internal static partial class LibpqOptions
{
    private const int DefaultPort = 5432;

    /// <summary>Options that Npgsql has by another name. Its own names are accepted too.</summary>
    private static readonly Dictionary<string, string> Renamed = new(StringComparer.OrdinalIgnoreCase)
    {
        ["dbname"] = nameof(NpgsqlConnectionStringBuilder.Database),
        ["user"] = nameof(NpgsqlConnectionStringBuilder.Username),
        ["sslcert"] = nameof(NpgsqlConnectionStringBuilder.SslCertificate),
        ["sslrootcert"] = nameof(NpgsqlConnectionStringBuilder.RootCertificate),
        ["channel_binding"] = nameof(NpgsqlConnectionStringBuilder.ChannelBinding),
        ["connect_timeout"] = nameof(NpgsqlConnectionStringBuilder.Timeout),
        ["application_name"] = nameof(NpgsqlConnectionStringBuilder.ApplicationName),
        ["client_encoding"] = nameof(NpgsqlConnectionStringBuilder.ClientEncoding),
        ["gssencmode"] = nameof(NpgsqlConnectionStringBuilder.GssEncryptionMode),
        ["keepalives_idle"] = nameof(NpgsqlConnectionStringBuilder.TcpKeepAliveTime),
        ["keepalives_interval"] = nameof(NpgsqlConnectionStringBuilder.TcpKeepAliveInterval),
    };

    /// <summary>Whether spaces separate the first two options, as in <c>host=db password=secret</c>.</summary>
    internal static bool LooksLikeKeywords(string text) => TwoKeywords().IsMatch(text);

    /// <exception cref="FormatException">It is invalid.</exception>
    internal static NpgsqlConnectionStringBuilder FromKeywords(string text)
    {
        if (Keywords().Match(text) is not { Success: true } match)
        {
            throw new FormatException("It is not a list of name=value. Put a value that contains a space in single quotes.");
        }

        var values = match.Groups["value"].Captures.Select(value => Escape().Replace(value.Value, "$1"));
        var names = match.Groups["name"].Captures.Select(name => name.Value);
        return Translate(new NpgsqlConnectionStringBuilder(), [], [.. names.Zip(values)]);
    }

    /// <exception cref="FormatException">It is invalid.</exception>
    internal static NpgsqlConnectionStringBuilder FromUrl(ConnectionUrl url)
    {
        if (url.Scheme is not ("postgres" or "postgresql"))
        {
            throw new FormatException("It does not begin with postgres:// or postgresql://.");
        }

        var address = new NpgsqlConnectionStringBuilder();
        foreach (var (name, value) in new[] { ("Username", url.User), ("Password", url.Password), ("Database", url.Path) })
        {
            if (string.IsNullOrEmpty(value)) continue;
            if (PostgresAddress.Set(address, name, value) is { } fault) throw new FormatException($"{name} {fault}");
        }

        return Translate(address, url.Hosts, url.Options);
    }

    private static NpgsqlConnectionStringBuilder Translate(
        NpgsqlConnectionStringBuilder address, List<(string Host, int? Port)> hosts, List<(string Name, string Value)> options)
    {
        List<int?> ports = [.. hosts.Select(host => host.Port)];
        List<string> names = [.. hosts.Select(host => host.Host)];
        foreach (var (index, (name, value)) in options.Index())
        {
            if (name.Equals("host", StringComparison.OrdinalIgnoreCase))
            {
                names = [.. value.Split(',')];
            }
            else if (name.Equals("port", StringComparison.OrdinalIgnoreCase))
            {
                ports = [.. value.Split(',').Select(port => port.Length == 0 ? default(int?) : ConnectionUrl.ReadPort(port))];
            }
            else if (Set(address, name.ToLowerInvariant(), value) is { } fault)
            {
                throw ConnectionUrl.RefuseOption([.. options.Select(option => option.Name)], index, fault);
            }
        }

        SetHosts(address, names, ports);
        VerifyAsLibpq(address);
        return address;
    }

    private static string? Set(NpgsqlConnectionStringBuilder address, string name, string value) => (name, value) switch
    {
        ("sslmode", "verify-ca" or "verify-full") => PostgresAddress.Set(address, name, value.Replace("-", "", StringComparison.Ordinal)),
        ("ssl", "true") => PostgresAddress.Set(address, nameof(address.SslMode), nameof(SslMode.Require)),
        ("keepalives", "0" or "1") => PostgresAddress.Set(address, nameof(address.TcpKeepAlive), $"{value == "1"}"),

        // The primary is always chosen, and Npgsql refuses this option for a single host.
        ("target_session_attrs", "any" or "primary" or "read-write") => null,
        ("target_session_attrs", _) => "must allow the primary. Use 'read-write'.",
        ("ssl" or "keepalives", _) => "has an invalid value.",
        _ => PostgresAddress.Set(address, Renamed.GetValueOrDefault(name, name), value),
    };

    private static void SetHosts(NpgsqlConnectionStringBuilder address, List<string> hosts, List<int?> ports)
    {
        if (ports.Count > 1 && ports.Count != hosts.Count) throw new FormatException("Give one port, or one for each host.");
        if (ports is [{ } port]) address.Port = port;
        var text = string.Join(',', ports.Count > 1 ? hosts.Zip(ports, WithPort) : hosts);
        if (PostgresAddress.Set(address, nameof(address.Host), text) is not null) throw new FormatException("A host is not valid.");

        static string WithPort(string host, int? port)
            => host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port ?? DefaultPort}" : $"{host}:{port ?? DefaultPort}";
    }

    /// <summary>With a root certificate, libpq verifies the server also in the mode 'require'. Npgsql would accept any server.</summary>
    private static void VerifyAsLibpq(NpgsqlConnectionStringBuilder address)
    {
        if (address.RootCertificate == "system")
        {
            address.RootCertificate = null;
            address.SslMode = SslMode.VerifyFull;
        }
        else if (address is { SslMode: SslMode.Require, RootCertificate.Length: > 0 })
        {
            address.SslMode = SslMode.VerifyCA;
        }
    }

    [GeneratedRegex(@"^\s*\w+\s*=\s*(?>'(?:\\.|[^'\\])*'|(?:\\.|[^\s;\\])+)\s+\w+\s*=")]
    private static partial Regex TwoKeywords();

    [GeneratedRegex(@"^\s*(?>(?<name>\w+)\s*=\s*(?>'(?<value>(?:\\.|[^'\\])*)'|(?!')(?<value>(?:\\.|[^\s\\])*))(?:\s+|\z))+\z")]
    private static partial Regex Keywords();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();
}
