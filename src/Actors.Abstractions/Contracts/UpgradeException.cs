using System.Text.Json;

namespace Actors.Contracts;

/// <summary>The application's <see cref="IUpgradable.Upgrade"/> has thrown the inner exception, so a value cannot be read.</summary>
internal sealed class UpgradeException(string message, string path, Exception cause)
    : JsonException(message, path, lineNumber: null, bytePositionInLine: null, cause)
{
    /// <summary>Returns what an upgrade has thrown, if that is why a value could not be read; otherwise null.</summary>
    internal static Exception? CauseOf(Exception? failure) => failure switch
    {
        null => null,
        UpgradeException upgrade => upgrade.InnerException,
        _ => CauseOf(failure.InnerException),
    };
}
