using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Actors.Input;
using StackExchange.Redis;

namespace Actors.Clustering;

/// <summary>Reads the address of Redis: a connection string of StackExchange.Redis, or a URL.</summary>
internal static partial class RedisAddress
{
    internal const string Allowed
        = "Use a URL such as redis://default:secret@redis:6379, or a connection string such as 127.0.0.1:6379,password=secret.";

    private const int DefaultPort = 6379;

    /// <exception cref="FormatException">It is invalid. The message has the cause, and no part of a password.</exception>
    internal static ConfigurationOptions Read(string text)
    {
        var address = ConnectionUrl.Read(text) is { } url ? FromUrl(url) : FromOptions(text.Split(','));
        if (address.EndPoints.Count == 0) throw new FormatException("It has no host.");
        if (address.EndPoints.OfType<DnsEndPoint>().Any(endpoint => !HostName().IsMatch(endpoint.Host)))
        {
            throw new FormatException("A host is not a name or an IP address. A password with ',' needs a URL.");
        }

        return address;
    }

    /// <summary>
    /// Reads an address for Orleans' options, which the host can create before it has validated the settings. If the address is invalid,
    /// that validation stops the start and says why.
    /// </summary>
    internal static ConfigurationOptions ReadOrEmpty(string text)
    {
        try
        {
            return Read(text);
        }
        catch (FormatException)
        {
            return new ConfigurationOptions();
        }
    }

    /// <summary>Returns the hosts of a valid address, for messages.</summary>
    internal static string Place(string text)
    {
        // In a connection string, the rest of a password with ',' counts as a host.
        var hosts = ConnectionUrl.Read(text) is { } url
            ? FromUrl(url).EndPoints
            : FromOptions([.. text.Split(',').TakeWhile(option => !IsPassword(option))]).EndPoints;
        return hosts.Count == 0 ? "the address in its connection string" : string.Join(", ", hosts.Select(RedisFaults.Text));
    }

    private static bool IsPassword(string option) => option.Split('=', 2) is [var name, _] && ConnectionUrl.IsPassword(name);

    private static ConfigurationOptions FromUrl(ConnectionUrl url)
    {
        if (url.Scheme is not ("redis" or "rediss")) throw new FormatException("It does not begin with redis:// or rediss://.");
        if (url.Options.Exists(option => $"{option.Name}{option.Value}".Contains(',', StringComparison.Ordinal)))
        {
            throw new FormatException("An option contains ','. Put a password before the '@'.");
        }

        var address = FromOptions([.. url.Options.Select(option => $"{option.Name}={option.Value}")]);
        foreach (var (host, port) in url.Hosts)
        {
            EndPoint endpoint = IPAddress.TryParse(host, out var ip)
                ? new IPEndPoint(ip, port ?? DefaultPort)
                : new DnsEndPoint(host, port ?? DefaultPort);
            address.EndPoints.TryAdd(endpoint);
        }

        // As in redis-cli, a single word before the '@' is the password.
        var (user, password) = url.Password is null ? (null, url.User) : (url.User, url.Password);
        if (!string.IsNullOrEmpty(user)) address.User = user;
        if (!string.IsNullOrEmpty(password)) address.Password = password;
        if (url.Scheme == "rediss") address.Ssl = true;
        if (url.Path.Length > 0) address.DefaultDatabase = ReadDatabase(url.Path);
        return address;
    }

    private static int ReadDatabase(string path) => int.TryParse(path, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : throw new FormatException("Its path is not the number of a database.");

    private static ConfigurationOptions FromOptions(string[] options)
    {
        if (TryParse(string.Join(',', options)) is { } address) return address;
        var index = Array.FindIndex(options, option => TryParse(option) is null);
        if (index < 0) throw new FormatException("Its options contradict each other.");

        var names = options.Select(option => option.Split('=')[0].Trim()).ToList();
        throw ConnectionUrl.RefuseOption(names, index, "is unknown or has an invalid value.");
    }

    // The client's messages quote the text, so they are not passed on.
    private static ConfigurationOptions? TryParse(string text)
    {
        try
        {
            return text.Length == 0 ? new ConfigurationOptions() : ConfigurationOptions.Parse(text);
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"^[\w.-]+\z")]
    private static partial Regex HostName();
}
