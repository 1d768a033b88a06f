using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>Runs beside <see cref="GettingStartedTests"/> on the same installation, so it has a port of its own.</summary>
[SecondTier]
[Collection(LongestFirst.Last)]
public sealed class ReadmeExampleTests(InstalledClone clone)
{
    [Fact]
    public async Task The_example_of_the_README_is_a_whole_application()
    {
        Requires.Linux("curl");
        var machine = await clone.InstallAsync();
        var readme = new MarkdownPage("README.md");
        var port = LoopbackPorts.Next();
        var calls = readme.BlocksIn("bash").First().Code.Replace("localhost:7400", $"localhost:{port}", StringComparison.Ordinal);

        var output = await machine.RunAsync($"""
            mkdir readme && cd readme
            dotnet new actors-app -n First
            rm First/First/*.cs
            cat >First/First/Program.cs <<'END'
            {readme.BlocksIn("csharp").First().Code}
            END
            export Actors__Http__Urls=http://127.0.0.1:{port}
            start dotnet run --project First/First
            {calls}
            """, Cancel);

        Assert.Contains("\"status\":\"completed\"", output, StringComparison.Ordinal);
        Assert.Contains("\"state\":{\"cents\":30}", output, StringComparison.Ordinal);
    }
}
