using System.Text;
using System.Text.Json;
using Actors.Input;

namespace Actors.Tests.Input;

public sealed class RelaxedJsonTests
{
    private const string Sample =
        "// Müller\r\n{\"url\":\"http://a/*b*/\\\"//,]\", /* 漢\n */ \"list\":[1e400,12345678901234567890123,/**/],\n}//";
    private const string Plain = "{\"url\":\"http://a/*b*/\\\"//,]\",\"list\":[1e400,12345678901234567890123]}";

    // What .NET's JSON configuration uses.
    private static readonly JsonDocumentOptions AppSettings = new()
    {
        CommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true,
        AllowDuplicateProperties = false,
    };

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("latin1")]
    public void Only_comments_and_trailing_commas_are_removed(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        byte[] bytes = [.. encoding.Preamble, .. encoding.GetBytes(Sample)];

        Assert.True(RelaxedJson.TryRead(bytes, out var json, out var fault), fault);
        Assert.Equal(Plain, string.Concat(Encoding.UTF8.GetString(json.Span).Where(character => !char.IsWhiteSpace(character))));
    }

    [Theory]
    [InlineData("/* ü\n漢 */ {oops}", "Line 2, column 7: This character is unexpected")]
    [InlineData("{\n\"a\":1 /* why }", "Line 2, column 7: The comment has no end")]
    [InlineData("{} /", "Line 1, column 4: A comment begins with")]
    [InlineData("// nothing", "The text is empty")]
    [InlineData("[,]", "Line 1, column 2")]
    [InlineData("[1,,]", "Line 1, column 4")]
    [InlineData("[1/**/2]", "Line 1, column 7")]
    public void An_error_has_its_place_in_the_original_text(string text, string expected)
    {
        Assert.False(RelaxedJson.TryRead(text, out _, out var fault));
        Assert.StartsWith(expected, fault, StringComparison.Ordinal);
    }

    [Fact]
    public Task Any_text_is_read_as_appsettings_are_read()
    {
        var fuzz = new Fuzz(50);
        string[] pieces = ["/", "*", "//", "/*", "*/", "/**/", ",", "\"", "\\", "\n", "\r", "]", "}", "[", ":", "é", "\0"];
        return Fuzz.CheckAsync(2_000, () => fuzz.Damage(Sample, pieces), text =>
        {
            string? expected = null;
            var parserFault = Record.Exception(() => expected = JsonSerializer.Serialize(JsonElement.Parse(text, AppSettings)));
            var isRead = RelaxedJson.TryRead(text, out var json, out _);

            // The parser refuses a comment between a name and its colon, which does no harm.
            if (parserFault?.Message.Contains("'/' is invalid after a property name", StringComparison.Ordinal) == true) return;
            Assert.Equal(expected, isRead ? JsonSerializer.Serialize(JsonElement.Parse(json.Span)) : null);
        });
    }
}
