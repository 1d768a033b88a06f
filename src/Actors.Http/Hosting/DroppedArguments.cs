using System.Text.RegularExpressions;
using Actors.Security;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>
/// Reports arguments that name a setting and have no effect. The framework skips what it cannot read, and takes whatever follows a flag
/// as its value. A setting of security stops the start.
/// </summary>
internal sealed partial class DroppedArguments(ConfigurationManager configuration, SettingsWarnings warnings)
    : IValidateOptions<SecurityOptions>
{
    public ValidateOptionsResult Validate(string? name, SecurityOptions options)
    {
        var result = new ValidateOptionsResultBuilder();
        var dropped = configuration.Sources.OfType<CommandLineConfigurationSource>().SelectMany(FindDropped);
        foreach (var key in dropped.Distinct(StringComparer.OrdinalIgnoreCase))
        {
            var message = $"The argument {key} has no effect. Write it as --{key}=VALUE, and before any flag that has no value.";
            if (IsOfSecurity(key)) result.AddError(message);
            else warnings.Log(message);
        }

        return result.Build();
    }

    private IEnumerable<string> FindDropped(CommandLineConfigurationSource source)
    {
        var read = source.Build(configuration);
        read.Load();

        // Of several arguments for one setting, the last one counts.
        foreach (var (key, meant) in FindNamed([.. source.Args]).Reverse().DistinctBy(named => named.Key, StringComparer.OrdinalIgnoreCase))
        {
            if (read.TryGet(key, out var value) && value == meant) continue;

            // An application can read its arguments itself, and pass them on.
            if (meant is null || configuration[key] != meant) yield return key;
        }
    }

    private static IEnumerable<(string Key, string? Value)> FindNamed(string[] arguments)
    {
        for (var i = 0; i < arguments.Length; i++)
        {
            if (Setting().Match(arguments[i]) is not { Success: true } match) continue;
            var key = match.Groups["key"].Value;

            // A word such as actors:list is a command of the application.
            var isOwnWord = arguments[i].StartsWith("actors", StringComparison.Ordinal) && !IsOfSecurity(key);
            if (isOwnWord) continue;
            var value = match.Groups["value"];
            yield return (key, value.Success ? value.Value : arguments.ElementAtOrDefault(i + 1));
        }
    }

    private static bool IsOfSecurity(string key)
    {
        var letters = AskedSettings.Letters(key);
        return letters.StartsWith("ACTORSSECURITY", StringComparison.Ordinal)
            || letters.Contains(Protection.Authentication.Word, StringComparison.Ordinal)
            || letters.Contains(Protection.Encryption.Word, StringComparison.Ordinal);
    }

    // Word processors turn hyphens into dashes.
    [GeneratedRegex(
        @"^[\s/\p{Pd}]*(?<key>(?:Actors(?::|__)|ConnectionStrings(?::|__)actors[-_])[\w:.-]+)(?:=(?<value>.*)|\s.*)?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.Singleline)]
    private static partial Regex Setting();
}
