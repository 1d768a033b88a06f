using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Pages;

public sealed partial class LinkTests
{
    private readonly Dictionary<string, HashSet<string>> _anchors = [];

    [Fact]
    public void Every_link_leads_to_a_file_and_a_heading_of_it()
    {
        var broken = from page in MarkdownPage.All
                     from Match link in Link().Matches(page.Prose)
                     where !Resolves(page, link.Groups["file"].Value, link.Groups["heading"].Value)
                     select $"{page.Name}: {link.Value}";
        Findings.AssertNone(broken);
    }

    [Fact]
    public void The_README_lists_every_page()
    {
        var readme = new MarkdownPage("README.md").Prose;
        var names = MarkdownPage.Manual.Select(page => page.Name);
        Findings.AssertNone(names.Where(name => !readme.Contains($"]({name})", StringComparison.Ordinal)));
    }

    [Fact]
    public void Every_page_that_source_files_name_exists()
    {
        string[] patterns = ["*.cs", "*.js", "*.yaml", "*.yml", "*.conf", "*.csproj"];
        var missing = from path in patterns.SelectMany(Repository.Files)
                      let text = File.ReadAllText(path)
                      where text.Contains(".md", StringComparison.Ordinal)
                      from Match name in PageName().Matches(text)
                      where !File.Exists(Path.Combine(Repository.Root, name.Value))
                      select $"{Repository.Relative(path)}: {name.Value}";
        Findings.AssertNone(missing);
    }

    private bool Resolves(MarkdownPage page, string file, string heading)
    {
        if (file.Length == 0) return HasHeading(page.Name, heading);

        var target = Path.Combine(Repository.Root, Path.GetDirectoryName(page.Name)!, file);
        if (heading.Length == 0) return Path.Exists(target);

        return File.Exists(target) && HasHeading(Repository.Relative(target), heading);
    }

    private bool HasHeading(string page, string heading)
    {
        if (!_anchors.ContainsKey(page)) _anchors[page] = [.. Anchors(new MarkdownPage(page))];
        return _anchors[page].Contains(heading);
    }

    private static IEnumerable<string> Anchors(MarkdownPage page) => page.Prose.Split('\n')
        .Where(line => line.StartsWith('#'))
        .Select(line => Punctuation().Replace(line.TrimStart('#').Trim().ToLowerInvariant(), "").Replace(' ', '-'));

    [GeneratedRegex(@"\]\((?!https?:)(?<file>[^)#\s]*)(#(?<heading>[^)\s]+))?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"(?<![\w/.-])(docs|deploy|src|tests)/[\w./-]+\.md\b")]
    private static partial Regex PageName();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();
}
