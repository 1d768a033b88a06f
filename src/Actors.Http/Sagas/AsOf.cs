using System.Globalization;
using Actors.Requests;
using Microsoft.AspNetCore.Http;

namespace Actors.Sagas;

/// <summary>The moment of a count, by the store's clock. Callers treat its text as opaque.</summary>
internal static class AsOf
{
    internal static ParameterDescription Parameter { get; } = ParameterDescription.Query<string>(
        "asOf", "The 'asOf' of an earlier answer with the same filters. Leaves out what did not match then.");

    internal static string Write(DateTimeOffset time) => time.UtcTicks.ToString(CultureInfo.InvariantCulture);

    /// <exception cref="RefusedException">The query has a value that no answer can have had.</exception>
    internal static DateTimeOffset? Read(HttpRequest request)
    {
        if (SagaFilter.Text(request, Parameter.Name) is not { } text) return null;

        var isNumber = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var ticks);
        if (isNumber && ticks >= DateTimeOffset.UnixEpoch.UtcTicks && ticks <= DateTimeOffset.MaxValue.UtcTicks)
        {
            return new DateTimeOffset(ticks, TimeSpan.Zero);
        }

        throw RequestHeaders.Refuse($"'asOf' is '{text}'. Send the 'asOf' of a count as it is, or leave it out.");
    }
}
