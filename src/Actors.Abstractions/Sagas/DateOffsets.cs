using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Contracts;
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

    private static readonly JsonSerializerOptions CheckingFields = ActorsJson.WithFields(Checking);

    // What the lambda of a time has read. It reads results through its context, and those of children through objects that have none.
    [ThreadStatic]
    private static List<(string Json, Type Type)>? _reads;

    /// <summary>Checks the dates of a valid input or payload, if the plan computes any time.</summary>
    /// <exception cref="JsonException">A date has no offset.</exception>
    internal static void Require(SagaPlan plan, string json, Type type)
    {
        if (plan.HasComputedDeadline || plan.Steps.Any(step => step.HasComputedTime)) Require(json, type);
    }

    /// <summary>Notes that a lambda has read a result. Only that of a time cares about the zones of its dates.</summary>
    internal static void NoteRead(string json, Type type) => _reads?.Add((json, type));

    /// <summary>Runs the lambda of a time. A date is invalid if a result that it may come from has one without an offset.</summary>
    internal static SagaTime Compute(Func<SagaTime> lambda)
    {
        var reads = _reads = [];
        try
        {
            var time = lambda();
            if (time.Date is null) return time;
            foreach (var (json, type) in reads) Require(json, type);
            return time;
        }
        catch (MissingOffsetException exception)
        {
            return SagaTime.Invalid($"comes from a result that cannot be used. {exception.Message}");
        }
        finally
        {
            _reads = null;
        }
    }

    private static void Require(string json, Type type)
    {
        try
        {
            JsonSerializer.Deserialize(json, type, SagaJson.Of(type).UsesFields ? CheckingFields : Checking);
        }
        catch (JsonException exception) when (exception is not MissingOffsetException)
        {
            // The text is in the form of another build, which only its own reader knows.
        }
    }

    private sealed class Converter<TDate> : JsonConverter<TDate>
        where TDate : struct
    {
        public override TDate Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var date = JsonSerializer.Deserialize<TDate>(ref reader);
            return TimeInput.HasOffset(reader.GetString()!) ? date : throw new MissingOffsetException();
        }

        public override void Write(Utf8JsonWriter writer, TDate value, JsonSerializerOptions options)
            => JsonSerializer.Serialize(writer, value);
    }
}

/// <summary>A date does not say in which zone it is.</summary>
internal sealed class MissingOffsetException(string? path = null)
    : JsonException(message: null, path, lineNumber: null, bytePositionInLine: null)
{
    public override string Message => $"The date at {Path} has no offset. Use one such as 2026-01-31T12:00:00+02:00.";
}
