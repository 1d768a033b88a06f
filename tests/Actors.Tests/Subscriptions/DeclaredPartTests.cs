using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Contracts;

namespace Actors.Tests.Subscriptions;

public sealed class DeclaredPartTests
{
    [Theory]
    [InlineData("""{"lines":[{"sku":"a","new":1}]}""", """{"lines":[{"sku":"a"}]}""")]
    [InlineData("""{"bySku":{"a":{"sku":"a","new":1}}}""", """{"bySku":{"a":{"sku":"a"}}}""")]
    [InlineData(
        """{"bySku":{},"any":1,"hidden":{"sku":"a"},"new":1,"items":[]}""", """{"bySku":{},"any":1,"hidden":{"sku":"a"},"lines":[]}""")]
    [InlineData("""{"any":{"new":1}}""", """{"any":{"new":1}}""")]
    [InlineData("""{"lines":[{"$type":"gift","sku":"a","to":"b","new":1}]}""", """{"lines":[{"$type":"gift","sku":"a","to":"b"}]}""")]
    [InlineData("""{"hidden":{"$actors-secret":{"sku":"a","new":1}}}""", """{"hidden":{"sku":"a"}}""")]
    [InlineData("5", "5")]
    public void Only_the_members_that_a_type_lacks_are_removed(string data, string expected)
        => Assert.Equal(expected, SecretJson.Reveal(DeclaredPart.Of(data, typeof(Basket))));

    [Theory]
    [InlineData("""{"article":"a"}""", """{"article":"a"}""")]
    [InlineData("""{"sku":"a","article":"a"}""", """{"sku":"a"}""")]
    public void What_looks_like_a_rename_is_left_for_the_reader_to_refuse(string data, string expected)
    {
        Assert.Equal(expected, DeclaredPart.Of(data, typeof(Line)));
        Assert.Equal(expected, DeclaredPart.Of(data, ["sku"]));
    }

    private sealed record Basket([WasNamed("Items")] Line[] Lines, Dictionary<string, Line> BySku, JsonElement Any, [Secret] Line Hidden);

    [JsonDerivedType(typeof(Gift), "gift")]
    private record Line(string Sku);

    private sealed record Gift(string Sku, string To) : Line(Sku);
}
