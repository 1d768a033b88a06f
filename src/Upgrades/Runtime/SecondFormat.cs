using Actors.Records;

namespace Actors.Upgrades;

/// <summary>A state that can have members which 0.2.0 does not know, and must not drop.</summary>
internal interface ISecondFormat
{
    /// <summary>Whether it has such members now. Implement it explicitly, so that it is not stored.</summary>
    bool IsNeeded { get; }
}

/// <summary>
/// Format 2 of a row: the state inside an envelope. 0.2.0 does not look at a row's format, and drops unknown members when it writes. But it
/// cannot read the envelope's <c>tags</c> and <c>status</c>, so it fails and changes nothing.
/// </summary>
internal static class SecondFormat
{
    private const string Start = """{"format":2,"tags":"needs 0.3.0","status":"needs 0.3.0","state":""";

    /// <summary>Returns the text of a row, in the lowest format that keeps all of the state.</summary>
    internal static string Write<TState>(TState state)
    {
        var json = StateJson.Write(state);
        return state is ISecondFormat { IsNeeded: true } ? $"{Start}{json}}}" : json;
    }

    /// <summary>Returns the state of a row in format 2, and any other text unchanged.</summary>
    internal static string Unwrap(string row) => row.StartsWith(Start, StringComparison.Ordinal) ? row[Start.Length..^1] : row;
}
