using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Pages;

/// <summary>Runs the "sh" blocks of each page in order, against a new node.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(ShellExampleTests))]
public sealed partial class ShellExampleTests
{
    // These start their own servers: GettingStartedTests and SagaGuideTests run them.
    private static readonly string[] RunElsewhere = ["docs/getting-started.md", "docs/sagas-in-json.md"];

    public static TheoryData<string> PageNames
        => [.. MarkdownPage.Manual.Where(page => page.BlocksIn("sh").Any()).Select(page => page.Name).Except(RunElsewhere)];

    [Theory]
    [MemberData(nameof(PageNames))]
    public async Task The_commands_of_a_page_print_what_it_shows(string name)
    {
        Requires.Linux("bash", "curl", "jq", "openssl");
        await using var node = await ShopNode.StartAsync();
        using var terminal = new Terminal(node.Http.BaseAddress!);
        var blocks = new MarkdownPage(name).Blocks;

        var findings = new List<string>();
        foreach (var (index, block) in blocks.Index().Where(entry => entry.Item.Language == "sh"))
        {
            var shown = OutputIn(blocks.ElementAtOrDefault(index + 1));
            var printed = await RunAsync(terminal, block, shown);
            var differences = ShownOutput.Differences(shown, printed);
            if (differences.Count > 0) findings.Add($"{block.Place}\n{string.Join('\n', differences)}\nPrinted: {printed}");
        }

        Findings.AssertNone(findings);
    }

    private static string OutputIn(CodeBlock? next) => next is { FollowsBlock: true, Language: "json" or "text" } ? next.Code : "";

    // A reader is slower than a script. So a block that only reads is repeated, until sagas and subscribers have caught up.
    private static async Task<string> RunAsync(Terminal terminal, CodeBlock block, string shown)
    {
        if (Change().IsMatch(block.Code)) return await terminal.RunAsync(block.Code);

        return await Eventually.ReadAsync(
            () => terminal.RunAsync(block.Code),
            printed => ShownOutput.Differences(shown, printed).Count == 0,
            $"{block.Place} prints what the page shows",
            TimeSpan.FromSeconds(20));
    }

    [GeneratedRegex(@" -X | --json | -d | --data|\bactors ")]
    private static partial Regex Change();
}
