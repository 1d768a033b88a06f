using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Input;

namespace Actors.Tests.Input;

public sealed class JsonInputTests
{
    private const string Sample =
        "{\"name\":\"Müller 漢😀\",\r\n \"list\":[1,-2.50e3,true,null,{\"a\":\"\\u00e9\\n\"}],\n\"id\":3544790567247868102}";

    private static readonly string[] Pieces =
    [
        "{", "}", "[", "]", "\"", ",", ":", "\\", "\\u", "\\ud800", "\n", "\r", "\0", "/", "'", "é", "\uFEFF", "\u00a0", "-", "e", "0",
        "\"name\":1,",
    ];

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_text_with_a_byte_order_mark_is_decoded(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        byte[] bytes = [.. encoding.Preamble, .. encoding.GetBytes(Sample)];

        Assert.True(JsonInput.Strict.TryRead(bytes, out var json, out var fault), fault);
        Assert.Equal(Sample, Encoding.UTF8.GetString(json.Span));
    }

    [Theory]
    [InlineData("22FC22")]
    [InlineData("EFBBBF22FC22")]
    [InlineData("7B007D00")]
    [InlineData("007B007D")]
    public void Another_encoding_is_refused(string bytes)
    {
        Assert.False(JsonInput.Strict.TryRead(Convert.FromHexString(bytes), out _, out var fault));
        Assert.EndsWith("Save or send it as UTF-8.", fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(" \n", "The text is empty.")]
    [InlineData("{\n\"a\":1,\n\"b\":2,\n}", "Line 4, column 1: The bracket is unexpected. Remove a comma before it")]
    [InlineData("{\r\n\"ü\":1, // why\r\n}", "Line 2, column 8: JSON has no comments")]
    [InlineData("{\"a\":1,\"a\":2}", "An object has a member twice")]
    [InlineData("{owner:Ada}", "Line 1, column 2: Names and strings need double quotes. If a shell has removed them")]
    [InlineData("'{owner:Ada}'", "Line 1, column 1: Names and strings need double quotes. If a shell has removed them")]
    [InlineData("{\"a\":“b”}", "Line 1, column 6: Names and strings need straight double quotes")]
    [InlineData("{\"a\":[1]", "Line 1, column 9: The text ends too early")]
    [InlineData("[\"\\uD800\"]", "The text has half of a surrogate pair")]
    [InlineData("{\"\\ud800\":1}", "The text has half of a surrogate pair")]
    [InlineData("{\"pin\":t0psecret}", "Line 1, column 9: The character is unexpected")]
    public void An_error_has_its_place_and_cause(string text, string expected)
    {
        Assert.False(JsonInput.Strict.TryRead(text, out _, out var fault));
        Assert.StartsWith(expected, fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(64, true)]
    [InlineData(65, false)]
    [InlineData(500_000, false)]
    public void Nesting_is_limited(int depth, bool isValid)
        => Assert.Equal(isValid, JsonInput.Strict.TryRead(new string('[', depth) + new string(']', depth), out _, out _));

    [Fact]
    public void A_whole_number_is_an_integer_wherever_the_type_has_one()
    {
        const string Json = """{"count":2.0,"more":[1e3,-0.0,null],"byName":{"a":2.50e1},"price":2.0,"shape":{"$type":"box","side":3.0}}""";
        var read = WholeNumbers.Deserialize(Json, typeof(Basket), ActorsJson.Options);
        Assert.Equal(
            """{"count":2,"more":[1000,0,null],"byName":{"a":25},"price":2.0,"shape":{"$type":"box","side":3}}""",
            ActorsJson.Write((Basket)read!));
    }

    [Theory]
    [InlineData("2.5")]
    [InlineData("2.0000000000000000000000000000000000000001")]
    [InlineData("1e-400")]
    [InlineData("1e99999999999")]
    [InlineData("3.5447905672478684e18")]
    public void No_number_is_rounded_to_an_integer(string number)
        => Assert.Throws<JsonException>(() => WholeNumbers.Deserialize($"[{number}]", typeof(long[]), ActorsJson.Options));

    [Theory]
    [InlineData(
        """{"lines":[{"sku":"a"},{"sku":"b","skew":1}]}""",
        "The member 'skew' is unknown. Allowed members in $.lines[1]: sku: string.")]
    [InlineData("""{"lines":[{}]}""", "The body lacks 'sku' in $.lines[0]. Allowed members in $.lines[0]: sku: string.")]
    [InlineData("""{"lines":[{"a b":1}]}""", "The member 'a b' is unknown. Allowed members in $.lines[0]: sku: string.")]
    public void A_mismatch_lists_the_members_of_its_place(string json, string expected)
        => Assert.Equal(expected, JsonErrors.Explain<Cart>("body", json, Assert.Throws<JsonException>(() => ActorsJson.Read<Cart>(json))));

    [Fact]
    [SecondTier]
    public Task Any_text_is_read_as_the_parser_reads_it_or_is_refused()
    {
        var fuzz = new Fuzz(31);
        string[] samples = [Sample, "12", "\"a\"", "[]"];
        return Fuzz.CheckAsync(20_000, () => fuzz.Damage(fuzz.One(samples), Pieces), text =>
        {
            var isRead = JsonInput.Strict.TryRead(text, out _, out var fault);
            var parserFault = Record.Exception(() => ActorsJson.Write(ActorsJson.Read<JsonElement>(text.TrimStart('\uFEFF'))));
            Assert.Equal(parserFault is null, isRead);
            if (!isRead) Assert.Matches(@"^(Line \d+, column \d+: |The text |An object )", fault);
        });
    }

    [Fact]
    public Task Any_mismatch_is_explained()
    {
        var fuzz = new Fuzz(33);
        const string Json = """{"count":2.0,"more":[1e3,null],"byName":{"a":2},"price":2.0,"shape":{"$type":"box","side":3.0}}""";
        string[] pieces = [.. Pieces, ".", "['", "\"x\":{},", "[]", "null"];
        return Fuzz.CheckAsync(5_000, () => fuzz.Damage(Json, pieces), text =>
        {
            if (Record.Exception(() => ActorsJson.Read<Basket>(text)) is not { } fault) return;
            var explained = JsonErrors.Explain<Basket>("body", text, Assert.IsAssignableFrom<JsonException>(fault));
            Assert.Matches("Allowed members|Use one of|not valid JSON", explained);
        });
    }

    private sealed record Basket(int Count, long?[] More, Dictionary<string, short> ByName, decimal Price, Shape Shape);

    [JsonDerivedType(typeof(Box), "box")]
    private abstract record Shape;

    private sealed record Box(int Side) : Shape;

    private sealed record Cart(Line[] Lines);

    private sealed record Line(string Sku);
}
