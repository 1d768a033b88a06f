using System.CommandLine;
using Actors.Cli.Api;

namespace Actors.Cli.Nouns;

/// <summary>Keeps a command that acts page by page to what matched at one moment: that of a dry run, or else its own start.</summary>
internal sealed class AsOfOption
{
    internal static Part Part { get; } = new(Place.Query, "as-of", "Only what the --dry-run that printed this value has found.", "asOf");

    internal Option<string?> Option { get; } = VerbCommand.ToOption(Part);

    internal static string Advise(object? asOf) => $"To act on no others, add --as-of {asOf}.";

    /// <summary>Returns the option's value, or else the store's time.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="api">The server.</param>
    /// <param name="count">A count that the caller's rights allow, and that an index answers. Only its time is used.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    internal async Task<string> ReadAsync(ParseResult parsed, ApiClient api, ApiRequest count, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(Option) is { } given) return given;
        return $"{(await VerbCommand.SendAsync(api, count, cancellationToken).ConfigureAwait(false)).With("asOf")["asOf"]}";
    }
}
