using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Contracts;

namespace Actors.Tests.Subscriptions;

public sealed class DeclaredPartTests
{
    [Theory]
    [InlineData("""{"new":1,"lines":[{"sku":"a","new":1}]}""", """{"lines":[{"sku":"a"}]}""")]
    [InlineData("""{"bySku":{"a":{"sku":"a","new":1}}}""", """{"bySku":{"a":{"sku":"a"}}}""")]
    [InlineData("""{"items":[],"new":1}""", """{"lines":[]}""")]
    [InlineData("""{"any":{"new":1}}""", """{"any":{"new":1}}""")]
    [InlineData("""{"lines":[{"$type":"gift","to":"b","new":1}]}""", """{"lines":[{"$type":"gift","to":"b"}]}""")]
    [InlineData("""{"hidden":{"$actors-secret":{"sku":"a","new":1}}}""", """{"hidden":{"sku":"a"}}""")]
    [InlineData("5", "5")]
    public void Only_the_members_that_a_type_lacks_are_removed(string data, string expected)
        => Assert.Equal(expected, SecretJson.Reveal(DeclaredPart.Of(data, typeof(Basket))));

    private sealed record Basket([WasNamed("Items")] Line[] Lines, Dictionary<string, Line> BySku, JsonElement Any, [Secret] Line Hidden);

    [JsonDerivedType(typeof(Gift), "gift")]
    private record Line(string Sku);

    private sealed record Gift(string Sku, string To) : Line(Sku);
}
