using System.Diagnostics;
using System.Text.RegularExpressions;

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
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var program = Path.Combine(output.Parent!.Parent!.FullName, "Actors.Cli", output.Name, "actors.dll");
        using var process = Process.Start(new ProcessStartInfo("dotnet", [program, .. arguments]) { RedirectStandardOutput = true })!;
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await using var kill = deadline.Token.Register(process.Kill);
        var text = await process.StandardOutput.ReadToEndAsync(deadline.Token);
        await process.WaitForExitAsync(deadline.Token);
        Assert.True(process.ExitCode == 0, $"'{program} {string.Join(' ', arguments)}' ended with {process.ExitCode}: {text}");
        return text.ReplaceLineEndings("\n").Split('\n');
    }

    [GeneratedRegex(@"(?<=^|, )--?\w[\w-]*")]
    private static partial Regex Flag();
}
