using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Input;

namespace Actors.Sagas;

/// <summary>.NET reads a date without an offset in the zone of the silo. A wait for it could end hours early or late.</summary>
internal static class DateOffsets
{
    private static readonly JsonSerializerOptions Strict = new(ActorsJson.Options) { Converters = { new Converter() } };

    /// <summary>Checks the dates of a valid input or payload, if the plan computes any time.</summary>
    /// <exception cref="JsonException">A date has no offset.</exception>
    internal static void Require(SagaPlan plan, string json, Type type)
    {
        if (!plan.HasComputedDeadline && !plan.Steps.Any(step => step.HasComputedTime)) return;
        try
        {
            JsonSerializer.Deserialize(json, type, Strict);
        }
        catch (JsonException exception) when (exception is not MissingOffsetException)
        {
            // The text is in the form of another build, which only the reader of requests knows. A .NET caller always sends offsets.
        }
    }

    private sealed class Converter : JsonConverter<DateTimeOffset>
    {
        public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var date = reader.GetDateTimeOffset();
            return TimeInput.HasOffset(reader.GetString()!) ? date : throw new MissingOffsetException();
        }

        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options)
            => writer.WriteStringValue(value);
    }
}

/// <summary>A date does not say in which zone it is.</summary>
internal sealed class MissingOffsetException : JsonException
{
    public override string Message => $"The date at {Path} has no offset. Use one such as 2026-01-31T12:00:00+02:00.";
}
