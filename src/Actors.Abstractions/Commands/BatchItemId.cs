using System.Globalization;
using System.Text.RegularExpressions;

namespace Actors.Commands;

/// <summary>The request id that an item gets from its batch's key: "key#2/5" for the second of five items of one entity.</summary>
internal readonly partial record struct BatchItemId(string Key, int Position, int Count)
{
    public override string ToString() => FormattableString.Invariant($"{Key}#{Position}/{Count}");

    /// <summary>Returns null if the id has another form.</summary>
    internal static BatchItemId? Parse(string? requestId)
    {
        if (requestId is null || Suffix().Match(requestId) is not { Success: true } suffix) return null;
        return new BatchItemId(requestId[..suffix.Index], Number("position"), Number("count"));

        int Number(string group) => int.Parse(suffix.Groups[group].ValueSpan, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(@"#(?<position>[1-9][0-9]{0,4})/(?<count>[1-9][0-9]{0,4})\z")]
    private static partial Regex Suffix();
}
