using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Actors.Input;

namespace Actors.Cli;

/// <summary>Times on the command line: <c>500ms</c>, <c>30s</c>, <c>1m30s</c>, <c>7d</c>, or a number of seconds.</summary>
internal static class Duration
{
    private static readonly TimeSpan Max = TimeSpan.FromHours(1_000_000);

    internal static Option<TimeSpan?> Option(string name, string description)
        => new(name) { Description = description, HelpName = "TIME", CustomParser = Parse };

    /// <summary>An option whose value is the number of seconds, as text.</summary>
    internal static Option<string?> Seconds(string name, string description, bool required) => new(name)
    {
        Description = description,
        HelpName = "TIME",
        Required = required,
        CustomParser = result => Parse(result)?.TotalSeconds.ToString(CultureInfo.InvariantCulture),
    };

    private static TimeSpan? Parse(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        try
        {
            var duration = DurationText.Parse(text, defaultUnit: TimeSpan.FromSeconds(1));
            if (duration < Max) return duration;
            result.AddError($"'{text}' is too long. Use less than {Max.Days} days.");
        }
        catch (FormatException fault)
        {
            result.AddError($"'{text}' is not a time. {fault.Message}");
        }

        return null;
    }
}
