using System.Globalization;
using System.Text.RegularExpressions;
using Actors.Records;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>
/// Writes and recognizes the formats of rows. Format 1 is the state's JSON. Format 2 is an envelope around it.
/// From format 3 on, the number is the state's first member.
/// </summary>
internal static partial class RowFormats
{
    internal const int First = 1;

    private const int Envelope = 2;
    private const string Start = """{"format":2,"tags":"needs 0.3.0","status":"needs 0.3.0","state":""";

    /// <summary>Puts a state's JSON into the envelope.</summary>
    internal static string Wrap(string json) => $"{Start}{json}}}";

    /// <summary>Returns the JSON of a row's state, without an envelope.</summary>
    /// <exception cref="RecordFaultException">A later release has written the row in a format that this one does not know.</exception>
    internal static string Unwrap(StoredRecord row, int latestFormat = First)
    {
        var json = row.State.StartsWith(Start, StringComparison.Ordinal) ? row.State[Start.Length..^1] : row.State;
        var format = Format().Match(json).Groups[1];
        if (!format.Success || IsKnown(format.ValueSpan, latestFormat)) return json;
        throw new RecordFaultException(
            ActorsErrorCode.Unavailable,
            $"'{row.Key}' has the format {format.Value}, which this silo cannot read. Nothing was changed. "
            + "Upgrade all silos to the release that wrote it.");
    }

    private static bool IsKnown(ReadOnlySpan<char> format, int latestFormat)
    {
        if (!int.TryParse(format, NumberStyles.None, CultureInfo.InvariantCulture, out var number)) return false;

        // Only an envelope has its number, and no state does.
        return number is >= First and not Envelope && number <= latestFormat;
    }

    [GeneratedRegex("""^\{"format":([^,}]{1,20})""")]
    private static partial Regex Format();
}
