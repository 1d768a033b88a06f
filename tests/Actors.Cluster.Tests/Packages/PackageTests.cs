using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>What a user has: the packages and the guide, and nothing else of the repository.</summary>
public sealed partial class PackageTests(UserMachine machine) : IClassFixture<UserMachine>
{
    private const string Guide = "src/Actors.Server/README.md";

    // "start" runs a server as in a terminal of its own, until it is ready. "stop" is Ctrl+C there.
    private const string Terminal = """
        node=
        start() {
            set -m
            "$@" >node.log 2>&1 &
            node=$!
            set +mx
            until grep '^Actors is ready' node.log; do kill -0 $node || { cat node.log; exit 1; }; sleep 0.1; done
            set -x
        }
        stop() {
            [ -z "$node" ] || { kill -TERM -- -$node; wait $node || true; }
            node=
        }
        trap stop EXIT

        """;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public void Every_library_is_a_complete_package()
    {
        Requires.Posix("bash");
        var packages = Directory.GetFiles(machine.Packages, "*.nupkg");
        var projects = Directory.GetDirectories(Path.Combine(Repository.Root, "src"))
            .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"));
        Assert.Equal(projects.Count(project => Path.GetFileName(project) != "Shop.csproj"), packages.Length);
        Assert.All(packages, path =>
        {
            using var package = ZipFile.OpenRead(path);
            using var file = package.Entries.Single(entry => entry.Name.EndsWith(".nuspec", StringComparison.Ordinal)).Open();
            var metadata = XDocument.Load(file).Root!.Elements().Single();
            string Value(string name) => metadata.Elements().Single(element => element.Name.LocalName == name).Value;
            var (id, version) = (Value("id"), Value("version"));
            Assert.Equal(("MIT", "icon.png", "README.md"), (Value("license"), Value("icon"), Value("readme")));
            Assert.NotNull(package.GetEntry("icon.png"));
            Assert.NotNull(package.GetEntry("README.md"));
            Assert.NotEmpty(Value("tags"));
            Assert.NotEqual("Package Description", Value("description"));
            var own = metadata.Descendants().Where(element => element.Attribute("id")?.Value.StartsWith("Actors.", StringComparison.Ordinal) == true);
            Assert.All(own, dependency => Assert.Equal($"[{version}]", dependency.Attribute("version")!.Value));
            if (id is "Actors.Templates" or "Actors.Cli") return;
            Assert.NotNull(package.GetEntry($"lib/net10.0/{id}.xml"));
            using var symbols = ZipFile.OpenRead(Path.ChangeExtension(path, ".snupkg"));
            Assert.NotNull(symbols.GetEntry($"lib/net10.0/{id}.pdb"));
        });
    }

    [Fact]
    public async Task The_command_is_a_tool()
    {
        var output = await machine.RunAsync("dotnet tool install Actors.Cli --tool-path tools\ntools/actors completion bash", Cancel);
        Assert.Contains("complete -F _actors actors", output, StringComparison.Ordinal);
    }

    /// <summary>Runs the guide's commands in order. Those that start a server run in the background, as in another terminal.</summary>
    [Fact]
    public async Task The_guide_leads_to_a_cluster_of_your_own()
    {
        Requires.Linux("curl", "openssl");
        if (ServerBinaries.FindPostgres() is null) Assert.Skip(ServerBinaries.PostgresMissing);
        if (ServerBinaries.FindRedis() is null) Assert.Skip(ServerBinaries.RedisMissing);
        var guide = await File.ReadAllTextAsync(Path.Combine(Repository.Root, Guide), Cancel);
        var commands = string.Concat(Commands().Matches(guide).Select(match => match.Groups["commands"].Value))
            .Replace("dotnet run", "start dotnet run", StringComparison.Ordinal)
            .Replace("bash deploy/local/up", "stop\nbash deploy/local/up", StringComparison.Ordinal);
        var output = await machine.RunAsync(Terminal + Port().Replace(commands, match => $":{machine.Port + match.Value[^1] - '0'}"), Cancel);
        Assert.Contains("\"status\":\"completed\"", output, StringComparison.Ordinal);
        Assert.Contains("\"status\":\"compensated\"", output, StringComparison.Ordinal);
        Assert.Contains("{\"owner\":\"Bob\",\"balance\":35}", output, StringComparison.Ordinal);
        Assert.Contains("\"state\":{\"owner\":\"Alice\",\"balance\":100}", output, StringComparison.Ordinal);
        Assert.Equal(3, Active().Count(output));
    }

    [Fact]
    public async Task A_new_application_builds_whatever_its_name_is() => await machine.RunAsync("""
        dotnet new install Actors.Templates
        for name in '1st my-bank.class & co' Account; do
            dotnet new actors-app -n "$name"
            (cd "$name" && dotnet build -nologo -v quiet)
        done
        dotnet new uninstall Actors.Templates
        """, Cancel);

    [GeneratedRegex(@"^```sh\n(?<commands>.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Commands();

    [GeneratedRegex(@"(?<=localhost):740\d")]
    private static partial Regex Port();

    [GeneratedRegex("\"status\":\"active\"")]
    private static partial Regex Active();
}
