using System.CommandLine;
using System.CommandLine.Parsing;
using Actors.Cli;
using Actors.Cli.Api;
using Actors.Tests.Input;
using Actors.Tests.Requests;

namespace Actors.Tests.Cli;

public sealed class CommandFuzzTests(HttpNode node) : IClassFixture<HttpNode>
{
    private static readonly string[] Values =
    [
        "a", "a", "7", "7", "30s", "{}", "", " ", "0", "-1", "1m30s", "1e400", "NaN", "∞", "99999999999999999999", "999999h",
        "..", "a/b", "%", "é😀", "\ud800", "a\nb",
        "\"", "'", "{", "[[", "null", "{\"a\":1,\"a\":2}", "\"\\ud800\"", "@", "@.", "@no-such-file", ".", "--", "--no", "=",
    ];

    private static readonly string[] Beginnings =
        ["[suggest]", "[suggest:x]", "[suggest:999]", "[suggest:-1]", "[]", "[", "--version", "-h"];

    // These change the settings or the folders of the user, or act on the whole process.
    private static readonly string[] OnlyParsed = ["dev", "init", "server", "event", "watch", "completion", "complete"];

    private readonly Fuzz _fuzz = new(37);
    private readonly RootCommand _root = Root.Create();

    [Fact]
    [SecondTier]
    public Task Any_command_line_is_carried_out_or_refused()
    {
        var verbs = VerbsOf(_root, []).ToList();
        var silent = new InvocationConfiguration
        {
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
            Output = TextWriter.Null,
        };
        return Fuzz.CheckAsync(4_000, () => string.Join('\t', CreateLine(_fuzz.One(verbs))), line =>
        {
            var parsed = Root.Parse(_root, line.Split('\t'));
            if (parsed.Errors.Count > 0 || !CanInvoke(parsed)) return;

            var fault = Record.Exception(() => parsed.InvokeAsync(silent, TestContext.Current.CancellationToken).GetAwaiter().GetResult());
            Assert.True(fault is null or PrintedException or UsageException or ApiException, fault?.ToString());
        });
    }

    private static bool CanInvoke(ParseResult parsed)
    {
        var path = parsed.Tokens.Where(token => token.Type == TokenType.Command).Select(token => token.Value);
        return !path.Intersect(OnlyParsed).Any();
    }

    private static IEnumerable<(string[] Words, Command Verb)> VerbsOf(Command group, string[] words) => group.Subcommands.SelectMany(
        command => VerbsOf(command, [.. words, command.Name]).Prepend(([.. words, command.Name], command)));

    private List<string> CreateLine((string[] Words, Command Verb) chosen)
    {
        List<string> line = _fuzz.Below(20) == 0 ? [_fuzz.One(Beginnings)] : [];
        line.AddRange(["--server", node.Host.Http.BaseAddress!.AbsoluteUri, "--curl=true", .. chosen.Words]);
        foreach (var option in chosen.Verb.Options.Where(option => option.Required || _fuzz.Below(3) == 0))
        {
            line.Add(option.Name);
            if (_fuzz.Below(20) > 0) line.Add(_fuzz.One(Values));
        }

        if (_fuzz.Below(2) == 0) line.Add("--");
        line.AddRange(chosen.Verb.Arguments.Select(_ => _fuzz.One(Values)));
        if (_fuzz.Below(10) == 0) line.Add(_fuzz.One(Values));
        return line;
    }
}
