using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>Runs beside <see cref="GettingStartedTests"/> on the same installation, so it has a port of its own.</summary>
[SecondTier]
[Collection(LongestFirst.Last)]
public sealed class ReadmeExampleTests(InstalledClone clone)
{
    [Fact]
    public async Task A_new_application_answers_its_http_file_and_can_become_the_example_of_the_README()
    {
        Requires.Linux("curl");
        var machine = await clone.InstallAsync();
        var readme = new MarkdownPage("README.md");
        var port = LoopbackPorts.Next();
        await machine.RunAsync("mkdir readme && cd readme && dotnet new actors-app -n First", Cancel);
        var requests = ExampleRequest.InHttpFile(Path.Combine(machine.Folder, "readme", "First", "First", "First.http"));
        var calls = readme.BlocksIn("bash").First().Code.Replace("localhost:7400", $"localhost:{port}", StringComparison.Ordinal);

        var ofTemplate = await machine.RunAsync($"""
            cd readme
            export Actors__Http__Urls=http://127.0.0.1:{port}
            start dotnet run --project First/First
            {string.Join('\n', requests.Select(request => request.ToCurl(port)))}
            """, Cancel);
        var output = await machine.RunAsync($"""
            cd readme
            rm First/First/*.cs
            cat >First/First/Program.cs <<'END'
            {readme.BlocksIn("csharp").Last().Code}
            END
            export Actors__Http__Urls=http://127.0.0.1:{port}
            start dotnet run --project First/First
            {calls}
            """, Cancel);

        Assert.Contains("\"status\":\"compensated\"", ofTemplate, StringComparison.Ordinal);
        Assert.Contains("{\"owner\":\"Bob\",\"balance\":35}", ofTemplate, StringComparison.Ordinal);
        Assert.Contains("\"status\":\"completed\"", output, StringComparison.Ordinal);
        Assert.Contains("\"state\":{\"cents\":30}", output, StringComparison.Ordinal);
    }
}
