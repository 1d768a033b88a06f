using System.Text.RegularExpressions;
using Actors.Testing;
using Actors.Tests.Cli;
using Actors.Tests.Support;

namespace Actors.Tests.Backups;

[Collection(LongestFirst.Last)]
[SecondTier]
public sealed partial class DrillTests
{
    [Fact]
    public async Task The_drill_passes_and_uses_only_empty_databases()
    {
        Requires.Linux("bash", "curl", "jq");
        await using var old = await PostgresServer.TryStartAsync(Cancel);
        await using var replacement = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(old is null || replacement is null, ServerBinaries.PostgresMissing);
        var output = new DirectoryInfo(AppContext.BaseDirectory);

        var (lost, restored) = (await CreateAsync(old, "drill"), await CreateAsync(replacement, "drill"));
        var drill = $"'{Repository.Root}/deploy/drill' {lost} {restored} {await CreateAsync(replacement, "imported")}";

        // The variable and the file stand for an operator's real store. The second run finds the databases of the first.
        var commands = $$"""
            export PATH=$PATH:{{ServerBinaries.FindPostgres()}} TMPDIR=$PWD
            cp -R '{{Path.Combine(output.Parent!.Parent!.FullName, "Actors.Silo", output.Name)}}' own
            echo '{"Actors:Storage:Provider": "not-for-the-drill"}' >own/appsettings.json
            export DRILL_SILO=own/Actors.Silo.dll
            export DRILL_PORTS='{{string.Join(' ', Enumerable.Range(0, 9).Select(_ => LoopbackPorts.Next()))}}'
            export Actors__Storage__Databases__1=not-for-the-drill
            {{drill}} || tail -n 20 ./*/silo-*.log
            {{drill}} || echo "Exit code $?"
            """;

        using var script = new Script { Timeout = TimeSpan.FromMinutes(4.5) };
        var printed = await script.RunAsync(new Uri("http://127.0.0.1:1"), commands);

        TestContext.Current.TestOutputHelper!.WriteLine(printed);
        Assert.Equal(["cluster", "node", "import"], Passed().Matches(printed).Select(line => line.Groups[1].Value));
        Assert.EndsWith("so give it an empty one.\nExit code 2\n", printed, StringComparison.Ordinal);
    }

    private static async Task<string> CreateAsync(PostgresServer server, string name)
    {
        await server.CreateDatabaseAsync(name, Cancel);
        return $"postgres://postgres@127.0.0.1:{server.Port}/{name}";
    }

    [GeneratedRegex("^The drill has passed: (.*)$", RegexOptions.Multiline)]
    private static partial Regex Passed();
}
