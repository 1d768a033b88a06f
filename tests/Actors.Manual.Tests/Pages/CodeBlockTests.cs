using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Pages;

/// <summary>The checks that need no server. "Write the manual" in CONTRIBUTING.md has the rules.</summary>
public sealed partial class CodeBlockTests
{
    private static readonly string[] Sources = [.. Repository.Files("*.cs").Select(path => WithoutSpace(File.ReadAllText(path)))];

    [Fact]
    public void Every_CSharp_example_is_part_of_a_source_file()
    {
        var invented = from page in MarkdownPage.All
                       from block in page.BlocksIn("csharp")
                       where !IsWholeFile(page, block)
                       let parts = Omission().Split(block.Code).Select(WithoutSpace).ToList()
                       where !Sources.Any(source => ContainsInOrder(source, parts))
                       select $"{block.Place}:\n{block.Code}";
        Findings.AssertNone(invented);
    }

    [Fact]
    public void No_CSharp_example_breaks_off()
    {
        var blocks = MarkdownPage.All.SelectMany(page => page.BlocksIn("csharp"));
        Findings.AssertNone(blocks.Where(block => !HasWholeStatements(block.Code)).Select(block => block.Place));
    }

    /// <summary>A block marked "cs" or "shell" would escape its check.</summary>
    [Fact]
    public void Every_block_of_the_manual_has_a_known_language()
    {
        string[] known = ["csharp", "sh", "bash", "json", "text", "sql", "xml", "yaml", "python", "js", "nginx", "ini", "mermaid"];
        var blocks = MarkdownPage.Manual.SelectMany(page => page.Blocks);
        Findings.AssertNone(blocks.Where(block => !known.Contains(block.Language)).Select(block => $"{block.Place}: '{block.Language}'"));
    }

    [Fact]
    public void Every_JSON_block_of_the_manual_is_well_formed()
    {
        var blocks = MarkdownPage.Manual.SelectMany(page => page.BlocksIn("json"));
        Assert.All(blocks, block =>
        {
            var options = new JsonReaderOptions { AllowMultipleValues = true };
            var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(block.Code), options);
            while (reader.Read()) reader.Skip();
        });
    }

    [Fact]
    [SecondTier]
    public async Task Every_shell_example_is_well_formed()
    {
        Requires.Posix("bash");
        var errors = new List<string>();
        foreach (var block in MarkdownPage.All.SelectMany(page => page.BlocksIn("sh", "bash")))
        {
            using var bash = Process.Start(new ProcessStartInfo("bash", ["-n", "-c", block.Code]) { RedirectStandardError = true })!;
            var error = await bash.StandardError.ReadToEndAsync().WaitAsync(Eventually.DefaultTimeout);
            if (error.Length > 0) errors.Add($"{block.Place}: {error}");
        }

        Findings.AssertNone(errors);
    }

    [Fact]
    public void Every_curl_example_has_a_route_with_its_method()
    {
        using var document = JsonDocument.Parse(File.ReadAllText(Path.Combine(Repository.Root, "src", "Actors.Http", "openapi.json")));
        var routes = (from path in document.RootElement.GetProperty("paths").EnumerateObject()
                      from method in path.Value.EnumerateObject()
                      select $"{method.Name.ToUpperInvariant()} {path.Name}".Split('/')).ToList();
        var unknown = from page in MarkdownPage.All
                      from block in page.BlocksIn("sh", "bash")
                      from command in block.Code.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n')
                      from Match address in ApiAddress().Matches(command)
                      let request = $"{MethodOf(command)} {address.Value}"
                      where !routes.Any(route => Fits(request.Split('/'), route))
                      select $"{block.Place}: {request}";
        Findings.AssertNone(unknown);
    }

    private static string MethodOf(string command)
    {
        var named = MethodOption().Match(command);
        if (named.Success) return named.Groups["method"].Value;

        return command.Contains(" --json ", StringComparison.Ordinal) ? "POST" : "GET";
    }

    // ReadmeExampleTests and OrleansPageTests build and run these.
    private static bool IsWholeFile(MarkdownPage page, CodeBlock block)
        => page.Name == "README.md" || (page.Name == "docs/orleans.md" && block.FileName is not null);

    private static bool HasWholeStatements(string code)
    {
        var tokens = StringOrComment().Replace(code, "").Trim();
        string[] brackets = ["()", "[]", "{}"];
        var isBalanced = brackets.All(pair => tokens.Count(pair[0]) == tokens.Count(pair[1]));
        return isBalanced && tokens[0] != '.' && (tokens[^1] is ';' or '}');
    }

    private static bool Fits(string[] address, string[] route)
    {
        if (address.Length != route.Length) return false;

        return address.Zip(route).All(segments => segments.First == segments.Second || segments.Second.StartsWith('{'));
    }

    private static bool ContainsInOrder(string source, List<string> parts)
    {
        var position = 0;
        foreach (var part in parts)
        {
            var start = source.IndexOf(part, position, StringComparison.Ordinal);
            if (start < 0) return false;

            position = start + part.Length;
        }

        return true;
    }

    private static string WithoutSpace(string code) => string.Concat(code.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    [GeneratedRegex(@"(?<!/openapi)/v1/[^\s?'""|;)]+")]
    private static partial Regex ApiAddress();

    [GeneratedRegex(@"""(\\.|[^""\\\n])*""|//.*")]
    private static partial Regex StringOrComment();

    [GeneratedRegex(" -X (?<method>[A-Z]+)")]
    private static partial Regex MethodOption();

    [GeneratedRegex(@"^\s*// \.\.\.$", RegexOptions.Multiline)]
    private static partial Regex Omission();
}
