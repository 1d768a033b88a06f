using System.Text.Unicode;
using Actors.Cli.Run;

namespace Actors.Cli.Input;

/// <summary>Finds arguments that the runtime has changed: it replaces bytes that are not UTF-8 with U+FFFD.</summary>
internal static class ArgumentText
{
    /// <summary>Checks the arguments of this process.</summary>
    /// <param name="arguments">All of them.</param>
    /// <param name="passedOn">How many at the end are passed to another program as bytes.</param>
    /// <exception cref="UsageException">One is not UTF-8.</exception>
    internal static void Check(string[] arguments, int passedOn)
    {
        if (!OperatingSystem.IsLinux() || !arguments.Any(argument => argument.Contains('\uFFFD', StringComparison.Ordinal))) return;

        var own = RawArguments.All.TakeLast(arguments.Length).SkipLast(passedOn).ToList();
        var wrong = own.FindIndex(argument => !Utf8.IsValid(argument));
        if (wrong >= 0)
        {
            throw new UsageException($"Argument {wrong + 1} is not UTF-8. Set the terminal to UTF-8, or save the script as UTF-8.");
        }
    }
}
