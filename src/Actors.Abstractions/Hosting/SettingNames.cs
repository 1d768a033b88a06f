using System.Text.RegularExpressions;

namespace Actors.Hosting;

/// <summary>Spells settings as a shell and systemd accept them: with letters, digits and underscores only.</summary>
internal static partial class SettingNames
{
    /// <summary>Returns the environment variable of a setting.</summary>
    internal static string VariableOf(string key) => Respell(key).Replace(":", "__", StringComparison.Ordinal);

    /// <summary>Returns a key with underscores, if it is read in that spelling too.</summary>
    internal static string Respell(string key) => FreeName().Replace(key, name => Underscore(name.Value));

    /// <summary>Replaces each character of a name that a variable cannot have.</summary>
    internal static string Underscore(string name)
        => string.Concat(name.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'));

    [GeneratedRegex(
        "(?<=^ConnectionStrings:)actors-[^:]+|(?<=^Actors:(Entities:Types|Sagas:Secrets):)[^:]+",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex FreeName();
}
