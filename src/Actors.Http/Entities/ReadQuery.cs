using System.Globalization;
using Actors.Entities.Reads;
using Actors.Requests;
using Microsoft.AspNetCore.Http;

namespace Actors.Entities;

/// <summary>How current a read must be; null if it is linearizable.</summary>
internal sealed record ReadQuery(ReadOptions? Options) : IRequestParameter<ReadQuery>
{
    private const string MinVersion = "minVersion";
    private const string MaxAge = "maxAgeSeconds";

    public static ReadQuery Read(HttpRequest request, string name)
    {
        var version = RequestHeaders.Number(request, MinVersion, 0, long.MaxValue);
        if (!request.Query.TryGetValue(MaxAge, out var text)) return new ReadQuery(OptionsOf(version, null));
        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var seconds)) throw RefuseAge($"'{text}'");
        return new ReadQuery(OptionsOf(version, AgeOf(seconds)));
    }

    public static IEnumerable<ParameterDescription> Describe(string name) =>
    [
        ParameterDescription.Query<long>(MinVersion, "A version of the entity that you have seen. The reply is not older."),
        ParameterDescription.Query<double>(MaxAge, "How old a cached reply may be. Default: 1 with 'minVersion', otherwise 0."),
    ];

    internal static ReadOptions? OptionsOf(long? minVersion, TimeSpan? maxAge)
        => minVersion is null && maxAge is null ? null : new ReadOptions { MinVersion = minVersion, MaxAge = maxAge };

    /// <exception cref="RefusedException">It is negative, or no number.</exception>
    internal static TimeSpan AgeOf(double seconds)
    {
        if (!double.IsFinite(seconds) || seconds < 0) throw RefuseAge(seconds.ToString(CultureInfo.InvariantCulture));
        return TimeSpan.FromSeconds(Math.Min(seconds, ReadRequirement.AgeLimit.TotalSeconds));
    }

    private static RefusedException RefuseAge(string value)
        => RequestHeaders.Refuse($"'{MaxAge}' is {value}. It must be a number of seconds, 0 or more, such as 5 or 0.5.");
}
