using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace Actors.Cli.Store;

/// <summary>The options of the commands that recover a store.</summary>
internal sealed class RecoveryOptions
{
    private static readonly TimeSpan HoldMax = TimeSpan.FromHours(24);

    private readonly Option<TimeSpan?> _hold = Duration.Option(
        "--hold",
        "How long no lock or role is granted. [default: the silos' Actors:Storage:RestoreHold, or else their longest lease]");

    private readonly Option<long?> _above = new("--above")
    {
        Description = "Only if the database's clock is wrong: a number above every token and version that was ever issued.",
        HelpName = "N",
        CustomParser = ParseNumber,
    };

    internal RecoveryOptions(Command command)
    {
        command.Add(_hold);
        command.Add(_above);
    }

    internal Recovery Read(ParseResult parsed)
    {
        var (hold, above) = (parsed.GetValue(_hold), parsed.GetValue(_above));
        if (hold < TimeSpan.Zero || hold > HoldMax) throw new UsageException("--hold is out of range. Use a time from 0s to 24h.");
        if (above is < 1 or > Storage.Epochs.Max) throw new UsageException($"--above is out of range. Use 1 to {Storage.Epochs.Max}.");
        return new Recovery(hold, above);
    }

    private static long? ParseNumber(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number)) return number;
        result.AddError($"'{text}' is not a whole number for --above. Use only digits, from 1 to {Storage.Epochs.Max}.");
        return null;
    }
}
