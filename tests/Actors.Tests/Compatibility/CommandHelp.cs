using System.CommandLine;
using System.Text.RegularExpressions;
using Actors.Cli;

namespace Actors.Tests.Compatibility;

/// <summary>What a verb accepts.</summary>
/// <param name="Flags">Its flags, with their short forms.</param>
/// <param name="Required">The flags that it needs.</param>
/// <param name="Arguments">The least and the greatest number of its arguments.</param>
internal sealed record CommandSyntax(string[] Flags, string[] Required, int[] Arguments);

/// <summary>The verbs of the <c>actors</c> command, as its <c>--help</c> shows them to users.</summary>
public sealed partial class CommandHelp : IAsyncLifetime
{
    internal OrderedDictionary<string, CommandSyntax> Commands { get; } = [];

    public async ValueTask InitializeAsync() => await ReadAsync([]);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task ReadAsync(string[] words)
    {
        var help = await RunAsync([.. words, "--help"]);
        var options = FirstColumn(help, "Options:");
        var required = options.Where(option => option.Contains("(REQUIRED)", StringComparison.Ordinal));
        var usage = FirstColumn(help, "Usage:").Single();
        var mandatory = usage.Split('[')[0];
        Commands.Add(
            string.Join(' ', ["actors", .. words]),
            new CommandSyntax(FlagsOf(options), FlagsOf(required), [mandatory.AsSpan().Count('<'), usage.AsSpan().Count('<')]));
        foreach (var verb in FirstColumn(help, "Commands:"))
        {
            var names = verb.Split('<')[0].Split(',', StringSplitOptions.TrimEntries);
            foreach (var name in names) await ReadAsync([.. words, name]);
        }
    }

    private static string[] FlagsOf(IEnumerable<string> options)
        => [.. options.SelectMany(option => Flag().Matches(option)).Select(flag => flag.Value).Order(StringComparer.Ordinal)];

    private static List<string> FirstColumn(string[] help, string heading)
    {
        var rows = help.SkipWhile(line => line != heading).Skip(1).TakeWhile(line => line.Length > 0);
        return [.. rows.Select(row => row.Split("  ")[1]).Where(cell => cell.Length > 0)];
    }

    private static async Task<string[]> RunAsync(string[] arguments)
    {
        using var help = new StringWriter();
        var code = await Root.Parse(Root.Create(), arguments).InvokeAsync(new InvocationConfiguration { Output = help });
        Assert.True(code == 0, $"'actors {string.Join(' ', arguments)}' ended with {code}: {help}");
        return help.ToString().ReplaceLineEndings("\n").Split('\n');
    }

    [GeneratedRegex(@"(?<=^|, )--?\w[\w-]*")]
    private static partial Regex Flag();
}
