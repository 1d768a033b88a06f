using Actors.Tests.Requests;

namespace Actors.Tests.Cli;

/// <summary>What scripts give to the <c>actors</c> command arrives unchanged, or is refused.</summary>
[SecondTier]
[Collection(LongestFirst.BesideLast)]
public sealed class CommandInputTests(HttpNode node) : IClassFixture<HttpNode>, IDisposable
{
    private readonly Script _script = new();

    public void Dispose() => _script.Dispose();

    [Theory]
    [InlineData("""printf '\xef\xbb\xbf{"value":"Müller"}' > in.json; put in.json""")]
    [InlineData("""printf '{"value":"Müller"}' | iconv -f utf-8 -t utf-16 > in.json; put @in.json""")]
    [InlineData("""printf '{"value":"Müller"}' | put -""")]
    [InlineData("""put '{"value":"Müller"}'""")]
    public async Task Text_passes_through_under_a_locale_that_is_not_UTF8(string put)
    {
        var output = await RunAsync($$"""
            export LC_ALL=en_US.ISO-8859-1 2>/dev/null
            put() { actors entity send document {{Guid.NewGuid():N}} put "$1" --curl; }
            {{put}}
            """);
        Assert.EndsWith("--json '{\"value\":\"Müller\"}'\n", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""printf '{"value":"M\xfcller"}' | actors entity send document d put -""", "The text is not UTF-8", 2)]
    [InlineData("""actors entity send document d put $'{"value":"M\xfcller"}'""", "Argument 6 is not UTF-8", 2)]
    [InlineData("actors entity send document d put @/dev/zero", "is too large", 2)]
    [InlineData("""echo '{"a":1}' > in.json; actors entity send counter c get < in.json""", "Add '-' to send", 2)]
    [InlineData("""echo '{"a":1}' | actors entity send counter c get""", "Add '-' to send", 2)]
    [InlineData("actors entity send document d put null", "The argument JSON is null", 2)]
    [InlineData("actors entity put document d", "Required argument missing", 2)]
    [InlineData("actors lock list ada:secret@host:7400", "'***@host:7400'", 2)]
    [InlineData("actors lock run a --ttl soon -- true", "'soon' is not a ", 125)]
    [InlineData("actors lock list -o xml", "Must be one of: 'table' 'json'", 2)]
    [InlineData("actors lock 2>/dev/full --no", "", 2)]
    [InlineData("actors lock run a --wait 2000h -- true", "--wait must be at most 49 days", 125)]
    [InlineData("mkdir settings/actors; echo null > settings/actors/servers.json; actors server list", "Fix or delete the file", 2)]
    [InlineData("echo '{' > appsettings.json; actors dev --port 0", "appsettings.json", 2)]
    public async Task A_mistake_is_refused_with_its_cause(string command, string cause, int code)
    {
        var output = await RunAsync($"{command}; echo \"exit $?\"");
        Assert.Contains(cause, output, StringComparison.Ordinal);
        Assert.EndsWith($"exit {code}\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Input_that_the_command_has_inherited_is_left_alone()
    {
        var output = await RunAsync(@"printf 'a\nb\n' | while read -r id; do actors entity send counter $id get {}; done");
        Assert.Equal("value  0\nvalue  0\n", output);
    }

    [Fact]
    public async Task A_settings_file_is_put_as_it_is()
    {
        var output = await RunAsync("""
            printf '// Shop\r\n{"url":"http://a/*b*/", /* id */ "id":12345678901234567890123,"old":[1,],}' | iconv -t utf-16 > in.json
            actors entity put document commented in.json > /dev/null
            actors entity patch document commented '{"old":null,}' --version 1 > /dev/null
            actors entity get document commented -o json | tr -d ' \n'
            """);
        Assert.Contains("""{"url":"http://a/*b*/","id":12345678901234567890123}""", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_emoji_is_shown_and_an_invisible_character_is_escaped()
    {
        var output = await RunAsync("""
            actors entity send document emoji put '{"value":{"a":"\uD83D\uDE00\uDB40\uDC41"}}' > /dev/null
            actors entity get document emoji
            """);
        Assert.Contains("\U0001F600\\uDB40\\uDC41", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_value_of_the_full_depth_is_sent_and_shown()
    {
        var deep = new string('[', 63) + new string(']', 63);
        var output = await RunAsync($$"""
            actors entity send document deep put '{"value":{{deep}}}' > /dev/null && actors entity list document --prefix deep -o json
            """);
        Assert.Contains(deep, string.Concat(output.Where(character => !char.IsWhiteSpace(character))), StringComparison.Ordinal);
    }

    private Task<string> RunAsync(string script) => _script.RunAsync(node.Host.Http.BaseAddress!, script);
}
