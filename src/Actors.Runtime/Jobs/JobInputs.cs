namespace Actors.Jobs;

/// <summary>Shortens the inputs of jobs for lists.</summary>
internal static class JobInputs
{
    internal const int StartLength = 120;

    /// <summary>Hides the secrets first, because a text that is cut off is no JSON in which they could be found.</summary>
    internal static string StartOf(string input)
    {
        var shown = SecretJson.Hide(input);
        if (shown.Length <= StartLength) return shown;

        var splitsCharacter = char.IsHighSurrogate(shown[StartLength - 1]);
        return $"{shown[..(splitsCharacter ? StartLength - 1 : StartLength)]}…";
    }
}
