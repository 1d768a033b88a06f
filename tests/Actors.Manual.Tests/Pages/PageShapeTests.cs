using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Pages;

public sealed partial class PageShapeTests
{
    private const string EdgeCases = "\n## Edge cases\n";

    // The tests run earlier releases.
    private static readonly string[] MayNameReleases = ["docs/upgrading.md", "CHANGELOG.md", "src/Upgrades/", "tests/"];

    [Fact]
    public void Only_Upgrading_names_earlier_releases()
    {
        var releases = Directory.GetDirectories(Path.Combine(Repository.Root, "tests", "releases")).Select(Path.GetFileName).ToList();
        Assert.Contains("0.2.0", releases);

        var named = from page in MarkdownPage.All
                    where !MayNameReleases.Any(start => page.Name.StartsWith(start, StringComparison.Ordinal))
                    from Match version in Version().Matches(page.Prose)
                    where releases.Contains(version.Value)
                    select $"{page.Name}: {version.Value}";
        Findings.AssertNone(named);
    }

    [Fact]
    public void Edge_cases_are_one_table_at_the_end_of_a_page()
    {
        var sections = (from page in MarkdownPage.Manual
                        where page.Prose.Contains(EdgeCases, StringComparison.Ordinal)
                        select (page.Name, Text: page.Prose.Split(EdgeCases, 2)[1])).ToList();
        Assert.NotEmpty(sections);

        var misshapen = from section in sections
                        where section.Text.Contains("\n#", StringComparison.Ordinal) || section.Text.Split("\n|---").Length != 2
                        select section.Name;
        Findings.AssertNone(misshapen);
    }

    [Fact]
    public void Every_edge_case_says_what_to_do()
    {
        var descriptive = from page in MarkdownPage.Manual
                          where page.Prose.Contains(EdgeCases, StringComparison.Ordinal)
                          where !page.Prose.Contains($"{EdgeCases}\n| case | what to do |", StringComparison.Ordinal)
                          select page.Name;
        Findings.AssertNone(descriptive);
    }

    [GeneratedRegex(@"\b\d+\.\d+\.\d+\b")]
    private static partial Regex Version();
}
