using System.Text.Json;

namespace Actors.Tests.Contracts;

/// <summary>The error for a refused value names the right form.</summary>
public sealed class RefusedValueTests
{
    [Theory]
    [InlineData("day", "\"04.03.2027\"", "date such as 2027-03-04")]
    [InlineData("at", "\"04.03.2027 10:00\"", "date-time such as 2027-03-04T10:30:00Z")]
    [InlineData("time", "\"9 am\"", "time such as 10:30:00")]
    [InlineData("wait", "\"5m\"", "duration such as 00:05:00")]
    [InlineData("id", "\"7\"", "UUID such as ")]
    [InlineData("level", "256", "integer from 0 to 255")]
    [InlineData("count", "-1", "integer from 0 to 4294967295")]
    [InlineData("letter", "\"ab\"", "string of one character")]
    [InlineData("bytes", "\"%\"", "Base64 string")]
    [InlineData("days", "[\"04.03.2027\"]", "array of date such as 2027-03-04")]
    [InlineData("prices", "{\"a\": true}", "object with values of number")]
    [InlineData("ratio", "1e39", "number from -3.4e38 to 3.4e38")]
    public void The_message_has_the_form_of_the_member(string member, string value, string form)
    {
        var json = $$"""{"{{member}}": {{value}}}""";

        var fault = Assert.Throws<JsonException>(() => ActorsJson.ReadSent(json, typeof(Values)));

        Assert.Contains($"is invalid. Expected: {form}", JsonErrors.ExplainSent(typeof(Values), "body", json, fault));
    }

    public sealed record Values(
        DateOnly? Day, DateTimeOffset? At, TimeOnly? Time, TimeSpan? Wait, Guid? Id, byte? Level, uint? Count, char? Letter, byte[]? Bytes,
        List<DateOnly>? Days, Dictionary<string, decimal>? Prices, float? Ratio);
}
