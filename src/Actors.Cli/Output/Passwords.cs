using System.Text.RegularExpressions;
using Actors.Input;

namespace Actors.Cli.Output;

/// <summary>Keeps the passwords of addresses out of messages. It works on text, because a mistyped address has a password too.</summary>
internal static partial class Passwords
{
    /// <summary>Returns what was given as an address without its user, password and query.</summary>
    internal static string HideInAddress(string address) => UserInfo().Replace(address, "${scheme}***@").Split('?')[0];

    /// <summary>Hides the user and password of each address in a message.</summary>
    internal static string Hide(string message) => UserInfoInText().Replace(message, "://***@");

    /// <summary>Hides the passwords of the arguments that a message quotes. One can be an address without a scheme.</summary>
    internal static string HideArguments(string message, IEnumerable<string> arguments) => arguments.Aggregate(
        message, (text, argument) => text.Replace($"'{argument}'", $"'{EchoedText.Mask(argument)}'", StringComparison.Ordinal));

    [GeneratedRegex("^(?<scheme>[A-Za-z]+://)?.*@", RegexOptions.Singleline)]
    private static partial Regex UserInfo();

    [GeneratedRegex(@"://[^\s/:]*:\S*@", RegexOptions.NonBacktracking)]
    private static partial Regex UserInfoInText();
}
