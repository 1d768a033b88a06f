using System.Text.RegularExpressions;
using Actors.Records;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>
/// Format 2 of a row: the state inside an envelope. 0.2.0 does not look at a row's format, and drops unknown members when it writes. But it
/// cannot read the envelope's <c>tags</c> and <c>status</c>, so it fails and changes nothing.
/// </summary>
internal static partial class RowFormats
{
    private const string Start = """{"format":2,"tags":"needs 0.3.0","status":"needs 0.3.0","state":""";

    internal static string Wrap(string json) => $"{Start}{json}}}";

    /// <summary>Returns the JSON of a row's state, whichever format the row has.</summary>
    /// <exception cref="RecordFaultException">A later release has written the row in a format that this one does not know.</exception>
    internal static string Unwrap(StoredRecord row, bool knowsThirdFormat = false, bool knowsFourthFormat = false)
    {
        var json = row.State.StartsWith(Start, StringComparison.Ordinal) ? row.State[Start.Length..^1] : row.State;
        var format = Format().Match(json).Groups[1];
        if (!format.Success || format.Value == "1") return json;
        if (knowsThirdFormat && format.Value == "3") return json;
        if (knowsFourthFormat && format.Value == "4") return json;
        throw new RecordFaultException(
            ActorsErrorCode.Unavailable,
            $"'{row.Key}' has the format {format.Value}, which this silo cannot read. Nothing was changed. "
            + "Upgrade all silos to the release that wrote it.");
    }

    [GeneratedRegex("""^\{"format":([^,}]{1,20})""")]
    private static partial Regex Format();
}
