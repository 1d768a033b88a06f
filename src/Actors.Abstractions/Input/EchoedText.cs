using System.Globalization;
using System.Text.RegularExpressions;

namespace Actors.Input;

/// <summary>Prepares a refused value for a message. It can be a secret that was put in the wrong place.</summary>
internal static partial class EchoedText
{
    internal const string Hidden = "***";

    /// <summary>The length of the shortest token or key.</summary>
    private const int SecretLengthMin = 32;

    /// <summary>Hides <c>user:password@</c>, and all that follows <c>password=</c>, because a password can have any separator.</summary>
    internal static string Mask(string value) => UserInfo().Replace(Password().Replace(value, "${name}***"), "${scheme}***@");

    /// <summary>Returns a path, or <see cref="Hidden"/> if nothing is there and it looks like a key, token or connection string.</summary>
    internal static string MaskPath(string path) => LooksSecret(path) && !Path.Exists(path) ? Hidden : path;

    /// <summary>Writes line ends and other invisible characters as C# does.</summary>
    internal static string Escape(string value) => string.Concat(value.Select(character => character switch
    {
        '\r' => @"\r",
        '\n' => @"\n",
        _ when IsInvisible(character) => $@"\u{(int)character:X4}",
        _ => $"{character}",
    }));

    internal static bool IsInvisible(char character)
        => char.GetUnicodeCategory(character) is UnicodeCategory.Control or UnicodeCategory.Format;

    private static bool LooksSecret(string path)
    {
        if (path.Contains('=', StringComparison.Ordinal) || path.Contains("://", StringComparison.Ordinal)) return true;
        if (Mask(path) != path) return true;
        return path.Length >= SecretLengthMin && !Path.IsPathRooted(path) && !DottedPath().IsMatch(path);
    }

    [GeneratedRegex(@"(?<scheme>://).*@|^[^\s/:]*:(?!//).*@", RegexOptions.Singleline)]
    private static partial Regex UserInfo();

    [GeneratedRegex(@"(?<name>(?:password|pwd|psw)\s*=).*", RegexOptions.Singleline | RegexOptions.IgnoreCase)]
    private static partial Regex Password();

    [GeneratedRegex(@"^[.~]|\.[a-z0-9]{1,5}\z")]
    private static partial Regex DottedPath();
}
