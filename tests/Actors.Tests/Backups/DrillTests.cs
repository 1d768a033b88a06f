using System.Text.RegularExpressions;
using Actors.Testing;
using Actors.Tests.Cli;
using Actors.Tests.Support;

namespace Actors.Tests.Backups;

/// <summary>Runs alone, because its silos would slow down the other tests.</summary>
[CollectionDefinition(nameof(DrillTests), DisableParallelization = true), Collection(nameof(DrillTests))]
[SecondTier]
public sealed partial class DrillTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_drill_of_the_manual_passes_as_it_is_written()
    {
        Requires.Linux("bash", "curl", "jq");
        await using var old = await PostgresServer.TryStartAsync(Cancel);
        await using var replacement = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(old is null || replacement is null, ServerBinaries.PostgresMissing);
        var output = new DirectoryInfo(AppContext.BaseDirectory);

        // In place of the first block, which readers fill in.
        var settings = $$"""
            set -euo pipefail
            trap 'code=$?; ((code == 0)) || tail -n 20 silo-*.log; kill -KILL $(jobs -p) 2>/dev/null' EXIT
            PATH=$PATH:{{ServerBinaries.FindPostgres()}}
            SILO='{{Path.Combine(output.Parent!.Parent!.FullName, "Actors.Silo", output.Name, "Actors.Silo.dll")}}'
            OLD={{await CreateAsync(old, "drill")}}
            NEW={{await CreateAsync(replacement, "drill")}}
            IMPORTED={{await CreateAsync(replacement, "imported")}}
            PORTS=({{string.Join(' ', Enumerable.Range(0, 9).Select(_ => LoopbackPorts.Next()))}})
            """;
        var drill = File.ReadAllText(Path.Combine(Repository.Root, "docs", "backup.md")).Split("\n## Drill\n")[1];
        var blocks = Block().Matches(drill).Skip(1).Select(block => block.Groups[1].Value);

        using var script = new Script { Timeout = TimeSpan.FromMinutes(4.5) };
        var printed = await script.RunAsync(new Uri("http://127.0.0.1:1"), string.Join('\n', blocks.Prepend(settings)));

        TestContext.Current.TestOutputHelper!.WriteLine(printed);
        Assert.Equal(["cluster", "node", "import"], Passed().Matches(printed).Select(line => line.Groups[1].Value));
    }

    private static async Task<string> CreateAsync(PostgresServer server, string name)
    {
        await server.CreateDatabaseAsync(name, Cancel);
        return $"postgres://postgres@127.0.0.1:{server.Port}/{name}";
    }

    [GeneratedRegex("^```sh\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex("^The drill has passed: (.*)$", RegexOptions.Multiline)]
    private static partial Regex Passed();
}
