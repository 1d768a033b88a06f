using System.Globalization;

namespace Actors.Sagas;

/// <summary>When a wait ends. A lambda returns it as a <see cref="TimeSpan"/> or a <see cref="DateTimeOffset"/>.</summary>
public readonly record struct SagaTime
{
    // A date in a year can be 366 days away.
    private static readonly TimeSpan Year = TimeSpan.FromDays(366);

    private TimeSpan Duration { get; init; }

    internal DateTimeOffset? Date { get; private init; }

    private string? Fault { get; init; }

    /// <inheritdoc cref="FromTimeSpan"/>
    public static implicit operator SagaTime(TimeSpan duration) => FromTimeSpan(duration);

    /// <inheritdoc cref="FromDateTimeOffset"/>
    public static implicit operator SagaTime(DateTimeOffset date) => FromDateTimeOffset(date);

    /// <summary>A duration of 0 to 365 days.</summary>
    public static SagaTime FromTimeSpan(TimeSpan duration) => new() { Duration = duration };

    /// <summary>A date at most a year away. If it has passed, the wait ends at once.</summary>
    public static SagaTime FromDateTimeOffset(DateTimeOffset date) => new() { Date = date };

    /// <summary>A value that is no time.</summary>
    /// <param name="fault">What is wrong and what to use, as the end of a sentence.</param>
    internal static SagaTime Invalid(string fault) => new() { Fault = fault };

    internal static string Format(DateTimeOffset date) => date.UtcDateTime.ToString("u", CultureInfo.InvariantCulture);

    /// <summary>Returns what is wrong at any time, as the end of a sentence, or null.</summary>
    internal string? Validate()
    {
        var isInRange = Duration >= TimeSpan.Zero && Duration <= SagaRules.WaitMax;
        return isInRange ? Fault : $"is {Duration}. Use 0 s to 365 days.";
    }

    /// <summary>Returns what is wrong, as the end of a sentence, or null. No date becomes invalid because its saga is slow.</summary>
    internal string? Validate(DateTimeOffset startedAt, DateTimeOffset now)
    {
        if (Date is not { } date) return Validate();
        if (date - now > Year) return $"is {Format(date)}. Use a date at most a year ahead.";
        return startedAt - date > Year ? $"is {Format(date)}, more than a year before the saga's start. Use a later date." : null;
    }

    /// <summary>The length of a wait that begins at a time. It is negative if the date has passed.</summary>
    internal TimeSpan LengthFrom(DateTimeOffset start) => Date is { } date ? date - start : Duration;
}
