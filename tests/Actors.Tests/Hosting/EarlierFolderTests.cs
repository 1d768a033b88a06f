using Actors.Tests.Cli;

namespace Actors.Tests.Hosting;

/// <summary>A node has run without <c>Actors:Data</c>, and then gets the settings of <c>actors init</c>.</summary>
[SecondTier]
public sealed class EarlierFolderTests
{
    [Fact]
    public async Task A_new_folder_is_refused_while_the_default_one_has_a_store()
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var silo = Path.Combine(output.Parent!.Parent!.FullName, "Actors.Silo", output.Name, "Actors.Silo.dll");
        using var script = new Script();

        var printed = await script.RunAsync(new Uri("http://127.0.0.1:1"), $"""
            mkdir data; touch data/actors.db
            export $(actors init new 2>/dev/null) DOTNET_ENVIRONMENT=Production Actors__Http__Urls=http://127.0.0.1:0
            timeout 60 dotnet '{silo}' 2>&1 || echo "Exit code $?"
            ls new
            """);

        Assert.Matches("has no store, but .*/data' has one", printed);
        Assert.EndsWith("Exit code 2\nowner.token\nsecrets.key\n", printed, StringComparison.Ordinal);
    }
}
