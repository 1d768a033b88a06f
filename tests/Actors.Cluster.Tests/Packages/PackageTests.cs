using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>What a user of a feed has: the packages, and nothing else of the repository.</summary>
[SecondTier]
public sealed class PackageTests(PackageFeed feed) : IClassFixture<PackageFeed>
{
    [Fact]
    public void Every_library_is_a_complete_package()
    {
        Requires.Posix("bash");
        var packages = Directory.GetFiles(feed.Packages, "*.nupkg");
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

            // A release recognizes its packages on the feed by this.
            Assert.Matches("^[0-9a-f]{40}$", (string?)metadata.Element(metadata.Name.Namespace + "repository")?.Attribute("commit"));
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
        var output = await feed.Machine.RunAsync("dotnet tool install Actors.Cli --tool-path tools\ntools/actors completion bash", Cancel);
        Assert.Contains("complete -F _actors actors", output, StringComparison.Ordinal);
    }

    [Fact]
    public void The_command_starts_on_a_machine_that_has_only_a_later_version_of_dotnet()
    {
        Requires.Posix("bash");
        using var package = ZipFile.OpenRead(Directory.GetFiles(feed.Packages, "Actors.Cli.*.nupkg").Single());
        using var settings = package.Entries.Single(entry => entry.Name == "actors.runtimeconfig.json").Open();

        Assert.Equal("Major", (string?)JsonNode.Parse(settings)!["runtimeOptions"]!["rollForward"]);
    }

    [Fact]
    public async Task The_scripts_of_a_new_application_run_in_a_clone_from_Windows()
    {
        Requires.Programs("git");
        var output = await feed.Machine.RunAsync("""
            dotnet new install Actors.Templates
            dotnet new actors-app -n Cloned
            dotnet new uninstall Actors.Templates
            export GIT_CONFIG_GLOBAL=/dev/null
            (cd Cloned && git init -q && git add . && git -c user.name=me -c user.email=me@example.com commit -qm first)
            git clone -q -c core.autocrlf=true Cloned Again
            git -C Again ls-files --eol deploy README.md Dockerfile .dockerignore
            """, Cancel);

        Assert.Matches(@"w/crlf .*README\.md", output);
        Assert.Matches(@"w/lf .*deploy/local/up", output);
        string[] forContainers = ["Dockerfile", ".dockerignore", "deploy/values.yaml"];
        Assert.All(forContainers, file => Assert.Contains($"\t{file}\n", output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_new_application_builds_whatever_its_name_is() => await feed.Machine.RunAsync("""
        dotnet new install Actors.Templates
        name='1st my-bank.class & co'
        dotnet new actors-app -n "$name"
        (cd "$name" && dotnet build -m:1 -nologo -v quiet)
        dotnet new uninstall Actors.Templates
        """, Cancel);
}
