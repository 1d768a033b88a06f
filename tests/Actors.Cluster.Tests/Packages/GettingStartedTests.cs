using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>What a new user has: a git URL and the manual.</summary>
[Collection(LongestFirst.Mark + nameof(GettingStartedTests))]
public sealed partial class GettingStartedTests(InstalledClone clone) : IClassFixture<InstalledClone>
{
    [Fact]
    [SecondTier]
    public async Task The_page_leads_to_a_cluster_of_your_own()
    {
        Requires.Linux("curl", "openssl");
        if (ServerBinaries.FindPostgres() is null) Assert.Skip(ServerBinaries.PostgresMissing);
        if (ServerBinaries.FindRedis() is null) Assert.Skip(ServerBinaries.RedisMissing);
        var machine = await clone.InstallAsync();
        var commands = string.Join('\n', InstalledClone.Commands.Skip(InstalledClone.InstallCommands))
            .Replace("dotnet run", "start dotnet run", StringComparison.Ordinal)
            .Replace("bash deploy/local/up", "stop\nbash deploy/local/up", StringComparison.Ordinal);

        var output = await machine.RunAsync(Port().Replace(commands, match => $":{machine.Port + match.Value[^1] - '0'}"), Cancel);

        Assert.Contains("\"status\":\"completed\"", output, StringComparison.Ordinal);
        Assert.Contains("\"status\":\"compensated\"", output, StringComparison.Ordinal);
        Assert.Contains("{\"owner\":\"Bob\",\"balance\":35}", output, StringComparison.Ordinal);
        Assert.Contains("\"state\":{\"owner\":\"Alice\",\"balance\":100}", output, StringComparison.Ordinal);
        Assert.Equal(3, Active().Count(output));
        Assert.Equal(machine.OriginalSettings, await File.ReadAllTextAsync(machine.SettingsFile, Cancel));
    }

    [Fact]
    [SecondTier]
    public async Task The_example_of_the_README_is_a_whole_application()
    {
        Requires.Linux("curl");
        var machine = await clone.InstallAsync();
        var readme = new MarkdownPage("README.md");
        var calls = Port().Replace(readme.BlocksIn("bash").First().Code, $":{machine.Port}");

        var output = await machine.RunAsync($"""
            mkdir readme && cd readme
            dotnet new actors-app -n First
            rm First/First/*.cs
            cat >First/First/Program.cs <<'END'
            {readme.BlocksIn("csharp").First().Code}
            END
            start dotnet run --project First/First
            {calls}
            """, Cancel);

        Assert.Contains("\"status\":\"completed\"", output, StringComparison.Ordinal);
        Assert.Contains("\"state\":{\"cents\":30}", output, StringComparison.Ordinal);
    }

    [Fact]
    [SecondTier]
    public async Task Installing_reports_each_package_and_builds_nothing_else()
    {
        var root = Path.Combine((await clone.InstallAsync()).Folder, "actors");
        var built = Directory.GetDirectories(Path.Combine(root, "artifacts", "bin"))
            .Where(folder => Directory.Exists(Path.Combine(folder, "release")))
            .Select(Path.GetFileName)
            .ToList();

        Assert.Contains("Actors.Server", built);
        Assert.All(built, name => Assert.Contains($"/{built.Count} {name}\n", clone.Output, StringComparison.Ordinal));
        Assert.Equal(built.Count, Directory.GetFiles(Path.Combine(root, "packages")).Length);
    }

    [Fact]
    [SecondTier]
    public async Task The_template_is_installed_in_the_home_of_the_SDK()
    {
        var machine = await clone.InstallAsync();

        var installed = await machine.RunAsync("dotnet new uninstall", Cancel);

        Assert.Contains(Path.Combine(machine.Folder, "home", ".actors", "template"), installed, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(machine.Folder, "home", "data", "actors")));
    }

    [Fact]
    public void The_fourth_command_runs_the_application()
    {
        Assert.StartsWith("git clone ", InstalledClone.Commands[0], StringComparison.Ordinal);
        Assert.StartsWith("dotnet run ", InstalledClone.Commands[3], StringComparison.Ordinal);
    }

    // The stranger has the very version that the solution wants, in the source of all other packages.
    [Fact]
    [SecondTier]
    public async Task A_strangers_package_of_the_same_id_is_not_installed()
    {
        var machine = await clone.InstallAsync();

        var output = await machine.RunAsync("""
            mkdir mapping && cd mapping
            export NUGET_PACKAGES=$PWD/cache
            dotnet new actors-app -n Shop
            mkdir stranger && mv Shop/actors-packages/Actors.Storage.Sqlite.* stranger
            echo '<configuration><packageSources><add key="nuget.org" value="stranger" /></packageSources></configuration>' >nuget.config
            dotnet restore Shop || echo "With the mapping: refused $(ls cache | grep -c actors.storage.sqlite)."
            sed -i.bak '/<packageSourceMapping>/,/<\/packageSourceMapping>/d' Shop/nuget.config
            dotnet restore Shop -p:NoWarn=NU1507 && echo "Without it: installed $(ls cache | grep -c actors.storage.sqlite)."
            """, Cancel);

        Assert.Contains("\nWith the mapping: refused 0.", output, StringComparison.Ordinal);
        Assert.Contains("\nWithout it: installed 1.", output, StringComparison.Ordinal);
    }

    [Fact]
    [SecondTier]
    public async Task A_colleague_builds_the_solution_from_its_repository_alone_even_if_it_is_named_like_its_entity()
    {
        var machine = await clone.InstallAsync();

        var output = await machine.RunAsync("""
            mkdir team && cd team
            export NUGET_PACKAGES=$PWD/cache
            dotnet new actors-app -n Account -o mine
            dotnet new gitignore -o mine --force
            git -C mine init -q && git -C mine add -A && git -C mine -c user.name=me -c user.email=me@example.com commit -qm first
            git clone -q mine theirs && rm -rf mine
            dotnet build theirs -m:1 -nologo -v quiet
            cat cache/actors.server/*/.nupkg.metadata
            """, Cancel);

        Assert.Contains("/team/theirs/actors-packages\"", output, StringComparison.Ordinal);
    }

    // Nothing is asked of these sources, because the machine already has all packages.
    [Fact]
    [SecondTier]
    public async Task The_clone_restores_on_a_machine_with_two_sources()
    {
        var machine = await clone.InstallAsync();

        var output = await machine.RunAsync($"""
            cp nuget.config two.config
            dotnet nuget add source https://127.0.0.1:{machine.Port}/one --name one --configfile two.config
            dotnet nuget add source https://127.0.0.1:{machine.Port}/two --name two --configfile two.config
            dotnet restore actors/src/Actors.Abstractions --configfile two.config -p:NuGetAudit=false
            """, Cancel);

        Assert.DoesNotContain("NU1507", output, StringComparison.Ordinal);
    }

    [GeneratedRegex(@"(?<=localhost):740\d")]
    private static partial Regex Port();

    [GeneratedRegex("\"status\":\"active\"")]
    private static partial Regex Active();
}
