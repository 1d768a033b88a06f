using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>What a new user has: a git URL and the manual.</summary>
[Collection(LongestFirst.Mark + nameof(GettingStartedTests))]
public sealed partial class GettingStartedTests(InstalledClone clone)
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

    [GeneratedRegex(@"(?<=localhost):740\d")]
    private static partial Regex Port();

    [GeneratedRegex("\"status\":\"active\"")]
    private static partial Regex Active();
}
