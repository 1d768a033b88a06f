using System.Text.Json.Nodes;

namespace Actors.Tests.Compatibility;

public sealed class OpenApiComparisonTests
{
    private const string Released = """
        {"paths": {"/things": {"put": {
          "operationId": "PutThing",
          "parameters": [{"in": "query", "name": "limit", "required": false, "schema": {"type": "integer", "default": 100}}],
          "requestBody": {"content": {"application/json": {"schema":
            {"required": [], "properties": {"mode": {"enum": ["fast", "safe"]}}}
          }}},
          "responses": {"200": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/Thing"}}}}}
        }}},
        "components": {"schemas": {"Thing": {
          "required": ["id"], "properties": {"id": {"type": "string"}, "parent": {"$ref": "#/components/schemas/Thing"}}
        }}}}
        """;

    [Theory]
    [InlineData("/things", "/items", "the operation is gone")]
    [InlineData("PutThing", "SetThing", "the id was PutThing, is SetThing")]
    [InlineData("limit", "count", "query limit is gone")]
    [InlineData("false", "true", "query limit is now required")]
    [InlineData("100", "10", "query limit lost the default 100")]
    [InlineData("safe", "slow", "body.mode lost the value safe")]
    [InlineData("[]", "[\"mode\"]", "body.mode is now required")]
    [InlineData("200", "201", "200 is gone")]
    [InlineData("parent", "owner", "200.parent is gone")]
    [InlineData("[\"id\"]", "[]", "200.id may now be missing")]
    [InlineData("\"string\"", "[\"string\", \"null\"]", "200.id was string, is null|string")]
    public void A_break_is_found(string before, string after, string expected)
        => Assert.Equal($"PUT /things: {expected}", Assert.Single(Compare(before, after)));

    [Theory]
    [InlineData("\"safe\"", "\"safe\", \"slow\"")]
    [InlineData("\"properties\": {", "\"properties\": {\"added\": {}, ")]
    [InlineData("\"integer\"", "[\"integer\", \"string\"]")]
    public void An_addition_is_no_break(string before, string after) => Assert.Empty(Compare(before, after));

    private static IReadOnlyList<string> Compare(string before, string after)
    {
        var current = Released.Replace(before, after, StringComparison.Ordinal);
        Assert.NotEqual(Released, current);
        return OpenApiComparison.FindBreaks(JsonNode.Parse(Released)!, JsonNode.Parse(current)!);
    }
}
