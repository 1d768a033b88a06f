using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Actors.Records;

namespace Actors.Tests.Records;

/// <summary>The schemas that clients see of commands, replies and states.</summary>
public sealed class JsonSchemasTests
{
    private enum Speed
    {
        Slow,
        NextDay,
    }

    [Fact]
    public void A_schema_has_the_names_and_types_of_the_json()
    {
        const string expected = """
            {
              "type": "object",
              "properties": {
                "weight": { "type": "number", "format": "double" },
                "height": { "type": ["number", "null"], "format": "double" },
                "speed": { "enum": ["slow", "next-day"] },
                "at": { "type": "string", "format": "date-time" },
                "parts": { "type": "array", "items": { "$ref": "#" } },
                "value": { "type": ["number", "null"], "default": null, "format": "double" }
              },
              "required": ["weight", "height", "speed", "at", "parts"],
              "additionalProperties": false
            }
            """;
        Assert.Equal(JsonNode.Parse(expected)!.ToJsonString(), JsonSchemas.Of(typeof(Parcel)));
    }

    [Theory]
    [InlineData(typeof(short), "int32")]
    [InlineData(typeof(int?), "int32")]
    [InlineData(typeof(uint), "int64")]
    [InlineData(typeof(long), "int64")]
    [InlineData(typeof(ulong), "uint64")]
    [InlineData(typeof(float), "float")]
    [InlineData(typeof(decimal?), "decimal")]
    [InlineData(typeof(Speed), null)]
    public void A_number_has_a_format_that_holds_all_its_values(Type type, string? format)
        => Assert.Equal(format, (string?)JsonNode.Parse(JsonSchemas.OfReply(type.MakeArrayType()))!["items"]!["format"]);

    private sealed record Parcel(double Weight, double? Height, Speed Speed, DateTimeOffset At, ImmutableArray<Parcel> Parts, double? Value = null);
}
