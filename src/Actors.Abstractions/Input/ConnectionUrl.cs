using System.Globalization;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace Actors.Input;

/// <summary>
/// An address such as <c>postgres://user:password@one:5432,[::1]/app?sslmode=require</c>, with its parts decoded. Any part of a malformed
/// address can be a piece of its password, so no message quotes it.
/// </summary>
internal sealed partial class ConnectionUrl
{
    private const string Encode = "Percent-encode '@', '/', '?', '&' and '%' in names and passwords, as %40, %2F, %3F, %26 and %25.";

    private ConnectionUrl(string scheme) => Scheme = scheme;

    /// <summary>In lower case.</summary>
    internal string Scheme { get; }

    internal string? User { get; private set; }

    /// <summary>Null if no ':' follows the user.</summary>
    internal string? Password { get; private set; }

    internal List<(string Host, int? Port)> Hosts { get; } = [];

    /// <summary>Without its first '/'.</summary>
    internal string Path { get; private set; } = "";

    internal List<(string Name, string Value)> Options { get; } = [];

    /// <summary>Returns null if the text does not begin with a scheme.</summary>
    /// <exception cref="FormatException">It does, and is malformed.</exception>
    internal static ConnectionUrl? Read(string text)
    {
        if (Url().Match(Unquote(text.Trim().TrimStart('\uFEFF'))) is not { Success: true } match) return null;
        var (authority, path, query) = (match.Groups["authority"].Value, match.Groups["path"].Value, match.Groups["query"].Value);
        if ($"{path}{query}".Contains('@', StringComparison.Ordinal)) throw new FormatException($"An '@' follows a '/' or '?'. {Encode}");

        var url = new ConnectionUrl(match.Groups["scheme"].Value.ToLowerInvariant()) { Path = Decode(path) };
        var at = authority.LastIndexOf('@');
        if (at >= 0)
        {
            var credentials = authority[..at].Split(':', 2);
            url.User = Decode(credentials[0]);
            url.Password = credentials.Length == 2 ? Decode(credentials[1]) : null;
        }

        if (authority[(at + 1)..] is { Length: > 0 } hosts) url.Hosts.AddRange(hosts.Split(',').Select(ReadHost));
        url.Options.AddRange(query.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(ReadOption));
        return url;
    }

    /// <summary>Reads a port.</summary>
    /// <exception cref="FormatException">It is none.</exception>
    internal static int ReadPort(string text)
    {
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port is >= 1 and <= 65535) return port;
        throw new FormatException("A port is not a number from 1 to 65535.");
    }

    /// <summary>Whether an option has a password as its value.</summary>
    internal static bool IsPassword(string option) => PasswordName().IsMatch(option);

    /// <summary>
    /// Refuses an option of any form of address. One that follows a password is not named: it is the rest of the password if that has a
    /// separator in it.
    /// </summary>
    /// <param name="names">The names of all options.</param>
    /// <param name="index">The index of the refused one.</param>
    /// <param name="fault">The end of the sentence, such as "is unknown."</param>
    internal static FormatException RefuseOption(IReadOnlyList<string> names, int index, string fault)
    {
        if (names.Take(index).Any(IsPassword))
        {
            return new($"Option {index + 1} {fault} It is not shown, because it follows the password and can be a part of it.");
        }

        // 'Password secret=' is a password whose '=' is missing.
        var isName = OptionName().IsMatch(names[index]) && !PasswordAndMore().IsMatch(names[index]);
        return new(isName ? $"The option '{names[index]}' {fault}" : $"Option {index + 1} {fault}");
    }

    /// <summary>Env files of Docker keep the quotes around a value.</summary>
    private static string Unquote(string text) => text is ['"', .., '"'] or ['\'', .., '\''] ? text[1..^1] : text;

    private static (string Host, int? Port) ReadHost(string text)
    {
        var match = HostAndPort().Match(text);
        var isValid = match.Success && (!text.StartsWith('[') || IPAddress.TryParse(Decode(match.Groups["host"].Value), out _));
        if (!isValid) throw new FormatException($"A host is not valid. Use 'host', 'host:port' or '[::1]:port' after the '@'. {Encode}");
        var port = match.Groups["port"].Value;
        return (Decode(match.Groups["host"].Value), port.Length == 0 ? null : ReadPort(port));
    }

    private static (string Name, string Value) ReadOption(string text) => text.Split('=', 2) is [var name, var value]
        ? (Decode(name), Decode(value))
        : throw new FormatException($"An option has no '='. {Encode}");

    private static string Decode(string text)
    {
        if (BadEscape().IsMatch(text)) throw new FormatException($"A '%' is not followed by the code of a character. {Encode}");

        // '+' means a space only in forms.
        var escaped = Encoding.UTF8.GetBytes(text.Replace("+", "%2B", StringComparison.Ordinal));
        var bytes = WebUtility.UrlDecodeToBytes(escaped, 0, escaped.Length);
        if (!Utf8.IsValid(bytes)) throw new FormatException($"Its percent-encoded characters are not UTF-8. {Encode}");
        return Encoding.UTF8.GetString(bytes);
    }

    [GeneratedRegex(
        @"^(?<scheme>[A-Za-z][A-Za-z0-9+.:-]*)://(?<authority>[^/?]*)(?:/(?<path>[^?]*))?(?:\?(?<query>.*))?\z",
        RegexOptions.Singleline)]
    private static partial Regex Url();

    [GeneratedRegex(@"^(?:\[(?<host>[^\]]+)\]|(?<host>[\w.%-]+))(?::(?<port>[^:]*))?\z")]
    private static partial Regex HostAndPort();

    [GeneratedRegex("%(?![0-9A-Fa-f]{2})|%00")]
    private static partial Regex BadEscape();

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z_ -]{0,39}\z")]
    private static partial Regex OptionName();

    [GeneratedRegex("password|pwd|psw", RegexOptions.IgnoreCase)]
    private static partial Regex PasswordName();

    [GeneratedRegex("(password|pwd|psw).", RegexOptions.IgnoreCase)]
    private static partial Regex PasswordAndMore();
}
