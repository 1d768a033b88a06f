using System.Text;

namespace Actors.Records;

/// <summary>Prepares the message of a failure for a record.</summary>
internal static class FailureText
{
    /// <summary>Names an exception of users' code whose message could quote a secret.</summary>
    internal static string WithoutMessage(Exception exception) => $"{exception.GetType().Name} was thrown. The silo's log has its message.";

    /// <summary>Cuts a text. Half of a surrogate pair, which cannot be stored, becomes the replacement character.</summary>
    internal static string Shorten(string text, int lengthMax)
    {
        var kept = text.Length <= lengthMax ? text : $"{text.AsSpan(0, lengthMax - 1)}…";
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(kept));
    }
}
