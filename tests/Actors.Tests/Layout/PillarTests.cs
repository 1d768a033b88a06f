using Actors.Tests.Support;

namespace Actors.Tests.Layout;

/// <summary>Every pillar is built the same way: the nouns change, the roles do not.</summary>
public sealed class PillarTests
{
    public static TheoryData<string, string> Pillars => new()
    {
        { "Entities", "Entity" },
        { "Leaders", "Leader" },
        { "Locks", "Lock" },
        { "Sagas", "Saga" },
    };

    [Theory]
    [MemberData(nameof(Pillars))]
    public void A_pillar_has_every_role(string pillar, string noun)
    {
        // Sagas have enough files for folders of their own.
        var machine = pillar == "Sagas" ? "Sagas/Machine" : pillar;
        var execution = pillar == "Sagas" ? "Sagas/Execution" : pillar;

        // They share their metrics with jobs.
        var instruments = pillar == "Sagas" ? "Attempts" : pillar;
        string[] roles =
        [
            $"Actors.Abstractions/{pillar}/I{noun}Grain.cs",
            $"Actors.Abstractions/{pillar}/{noun}Reply.cs",
            $"Actors.Abstractions/{pillar}/{noun}Description.cs",
            $"Actors.Runtime/{machine}/{noun}Machine.cs",
            $"Actors.Runtime/{machine}/{noun}State.cs",
            $"Actors.Runtime/{execution}/{noun}Grain.cs",
            $"Actors.Runtime/{pillar}/{noun}Options.cs",
            $"Actors.Runtime/{instruments}/{noun}Instruments.cs",
            $"Actors.Runtime/{pillar}/{noun}Services.cs",
            $"Actors.Runtime/{pillar}/README.md",
            $"Actors.Client/{pillar}/{noun}Client.cs",
            $"Actors.Client/{pillar}/{noun}Handle.cs",
            $"Actors.Http/{pillar}/{noun}Endpoints.cs",
        ];
        var missing = roles.Where(role => !File.Exists(Path.Combine(Repository.Root, "src", role))).ToList();
        Assert.Empty(missing);
    }

    [Theory]
    [InlineData("entities")]
    [InlineData("leaders")]
    [InlineData("locks")]
    [InlineData("sagas")]
    public void A_pillars_page_has_usage_before_guarantees_and_limits(string name)
    {
        var page = new MarkdownPage($"docs/{name}.md");
        var headings = page.Prose.Split('\n').Where(line => line.StartsWith("## ", StringComparison.Ordinal));

        Assert.Equal("csharp", page.Blocks[0].Language);
        Assert.NotEmpty(page.BlocksIn("sh", "bash"));
        Assert.Equal(["## Guarantees", "## Limits"], headings.Except(["## Edge cases"]).TakeLast(2));
    }
}
