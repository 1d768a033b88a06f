using System.Text;

namespace Actors.Records;

/// <summary>Prepares the message of a failure for a record.</summary>
internal static class FailureText
{
    /// <summary>Cuts a text. Half of a surrogate pair, which cannot be stored, becomes the replacement character.</summary>
    internal static string Shorten(string text, int lengthMax)
    {
        var kept = text.Length <= lengthMax ? text : $"{text.AsSpan(0, lengthMax - 1)}…";
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(kept));
    }
}
