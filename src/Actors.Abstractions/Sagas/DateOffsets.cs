using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Input;

namespace Actors.Sagas;

/// <summary>.NET reads a date without an offset in the zone of the silo. A wait for it could end hours early or late.</summary>
internal static class DateOffsets
{
    // As tolerant as any reader, so that no other fault hides a date.
    private static readonly JsonSerializerOptions Checking = new(ActorsJson.Options)
    {
        Converters = { new Converter<DateTimeOffset>(), new Converter<DateTime>() },
        NumberHandling = JsonNumberHandling.AllowReadingFromString,
        PropertyNameCaseInsensitive = true,
        RespectNullableAnnotations = false,
        RespectRequiredConstructorParameters = false,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
    };

    // A lambda reads results through its context, and those of children through objects that have none.
    [ThreadStatic]
    private static bool _computesTime;

    /// <summary>Checks the dates of a valid input or payload, if the plan computes any time.</summary>
    /// <exception cref="JsonException">A date has no offset.</exception>
    internal static void Require(SagaPlan plan, string json, Type type)
    {
        if (plan.HasComputedDeadline || plan.Steps.Any(step => step.HasComputedTime)) Require(json, type);
    }

    /// <summary>Checks the dates of a result, if the lambda of a time reads it. Other lambdas may not care about their zone.</summary>
    /// <exception cref="JsonException">A date has no offset.</exception>
    internal static void RequireForTime(string json, Type type)
    {
        if (_computesTime) Require(json, type);
    }

    /// <summary>Runs the lambda of a time. The time is invalid if a result that it reads has a date without an offset.</summary>
    internal static SagaTime Compute(Func<SagaTime> time)
    {
        _computesTime = true;
        try
        {
            return time();
        }
        catch (MissingOffsetException exception)
        {
            return SagaTime.Invalid($"comes from a result that cannot be used. {exception.Message}");
        }
        finally
        {
            _computesTime = false;
        }
    }

    private static void Require(string json, Type type)
    {
        try
        {
            JsonSerializer.Deserialize(json, type, Checking);
        }
        catch (JsonException exception) when (exception is not MissingOffsetException)
        {
            // The text is in the form of another build, which only its own reader knows.
        }
    }

    /// <summary>Only checks. Its caller does not use the value.</summary>
    private sealed class Converter<TDate> : JsonConverter<TDate>
        where TDate : struct
    {
        public override TDate Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var isDate = reader.TryGetDateTimeOffset(out _) || reader.TryGetDateTime(out _);
            return isDate && !TimeInput.HasOffset(reader.GetString()!) ? throw new MissingOffsetException() : default;
        }

        public override void Write(Utf8JsonWriter writer, TDate value, JsonSerializerOptions options) => throw new NotSupportedException();
    }
}

/// <summary>A date does not say in which zone it is.</summary>
internal sealed class MissingOffsetException : JsonException
{
    public override string Message => $"The date at {Path} has no offset. Use one such as 2026-01-31T12:00:00+02:00.";
}
