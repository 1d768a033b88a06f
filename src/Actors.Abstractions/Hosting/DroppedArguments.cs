using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;

namespace Actors.Hosting;

/// <summary>
/// Refuses arguments that name a setting which the framework has not read. It skips what it cannot parse, and takes whatever follows a
/// flag as its value. Authentication could otherwise stay off.
/// </summary>
internal sealed partial class DroppedArguments(IConfiguration configuration) : IStartCheck
{
    public IEnumerable<string> FindFaults()
    {
        if (configuration is not IConfigurationBuilder builder) return [];
        return from source in builder.Sources.OfType<CommandLineConfigurationSource>()
               from key in FindDropped(source, builder)
               select $"The argument {key} has no effect. Write it as --{key}=VALUE, and before any flag that has no value.";
    }

    private IEnumerable<string> FindDropped(CommandLineConfigurationSource source, IConfigurationBuilder builder)
    {
        var parsed = source.Build(builder);
        parsed.Load();
        foreach (var match in source.Args.Select(argument => Setting().Match(argument)).Where(match => match.Success))
        {
            var key = match.Groups["key"].Value;
            if (parsed.TryGet(key, out _)) continue;

            // An application can read its arguments itself, and pass them on.
            var value = configuration[key];
            var isPassedOn = value is { Length: > 0 } && source.Args.Any(argument => argument.EndsWith(value, StringComparison.Ordinal));
            if (!isPassedOn) yield return key;
        }
    }

    // Word processors turn hyphens into dashes. A word such as actors:list is a command of the application.
    [GeneratedRegex(@"^(?!actors:\w+$)[\s/\p{Pd}]*(?<key>(?i:Actors(:|__)|ConnectionStrings(:|__)actors[-_])[\w:.-]+)")]
    private static partial Regex Setting();
}
