using System.Text.Json;
using System.Text.RegularExpressions;
using Actors.Input;

namespace Actors.Sagas.Definitions;

/// <summary>The time of a wait or a deadline that is a placeholder. Errors never quote the text, which can be a secret.</summary>
internal sealed partial class TimeCall : JsonCall
{
    private const string UseDate = "Use ISO 8601 with an offset, such as 2026-01-31T12:00:00+02:00.";

    private readonly bool _isDate;

    private TimeCall(string kind, DefinitionPart part, PlaceholderScope scope, bool isDate)
        : base(scope)
    {
        (Kind, _isDate) = (kind, isDate);
        if (!Templates.IsWhole(part))
        {
            throw part.Fault(isDate
                ? "Use one placeholder for a date, such as '{{input.deliverAt}}'."
                : "Use a number, or one placeholder such as '{{input.seconds}}'.");
        }

        Source = Templates.Whole(part, PlaceholderUse.Value);
        if (Source.DeclaredType is not (JsonValueKind.String or JsonValueKind.Undefined))
        {
            if (isDate) throw part.Fault("The value is no date. Use a string.");
            if (Source.DeclaredType != JsonValueKind.Number) throw part.Fault("The value is no duration. Use a number or a string.");
        }

        // A saga shows when it wakes, so a time is no more secret than a text.
        _ = new Templates(scope).Whole(part, PlaceholderUse.Text);
    }

    internal override string Kind { get; }

    internal Placeholder Source { get; }

    /// <summary>Reads a duration or a date. Returns null if there is neither, or the duration is a number.</summary>
    internal static TimeCall? Read(string kind, DefinitionPart parent, string seconds, string date, PlaceholderScope scope)
    {
        if (parent[date] is { } at)
        {
            if (parent[seconds] is not null) throw at.Fault($"Use either '{seconds}' or '{date}'.");
            return new TimeCall(kind, at, scope, isDate: true);
        }

        return parent[seconds] is { Value.ValueKind: JsonValueKind.String } text ? new TimeCall(kind, text, scope, isDate: false) : null;
    }

    internal override SagaCommand Make(SagaValues values)
    {
        var value = Source.Read(values);
        return SagaCommand.Timed(Kind, _isDate ? ReadDate(value) : ReadDuration(value));
    }

    private static SagaTime ReadDate(JsonElement value)
    {
        var text = value.ValueKind == JsonValueKind.String ? value.GetString()! : "";
        if (!TimeInput.TryRead(text, out var date, out _) || !HasYear(text)) return SagaTime.Invalid($"is no date. {UseDate}");

        // To guess the zone would deliver an order hours early or late.
        return TimeInput.HasOffset(text) ? date : SagaTime.Invalid($"has no offset. {UseDate}");
    }

    /// <summary>.NET would take the current year.</summary>
    private static bool HasYear(string date) => FourDigits().IsMatch(ClockWithZone().Replace(date, " "));

    [GeneratedRegex(@"\d{4}")]
    private static partial Regex FourDigits();

    [GeneratedRegex(@"\d{1,2}:[\d:.]+ ?[A-Za-z]* ?([-+][\d:]+)?")]
    private static partial Regex ClockWithZone();

    private static SagaTime ReadDuration(JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.Number)
        {
            var isInRange = value.TryGetDouble(out var seconds) && seconds >= 0 && seconds <= SagaRules.WaitMax.TotalSeconds;
            return isInRange ? TimeSpan.FromSeconds(seconds) : SagaTime.Invalid("is out of range. Use 0 s to 365 days.");
        }

        try
        {
            return DurationText.Parse(value.ValueKind == JsonValueKind.String ? value.GetString()! : "", TimeSpan.FromSeconds(1));
        }
        catch (FormatException exception)
        {
            return SagaTime.Invalid($"is no duration. {exception.Message}");
        }
    }
}
