namespace Actors;

/// <summary>Validates the names that users choose.</summary>
internal static class Names
{
    internal const int TagLengthMax = 100;

    /// <summary>
    /// Returns what is wrong with <paramref name="name"/>, or null. <paramref name="what"/> says what it names, such as "lock name".
    /// </summary>
    public static Refusal? Validate(string what, string? name)
    {
        // The store accepts white space as a key, but a grain key must not be white space.
        var wrong = KeyRules.Validate(name) ?? (string.IsNullOrWhiteSpace(name) ? "it is only white space" : null);
        return wrong is null
            ? null
            : new Refusal(ActorsErrorCode.InvalidKey, $"Invalid {what}: {wrong}. Use {KeyRules.Allowed}.");
    }

    /// <summary>
    /// Returns what is wrong with <paramref name="name"/> as the name of a type, definition or command, or null. Such a name has 1 to 100
    /// characters of a-z, 0-9 and '-', and begins with a letter.
    /// </summary>
    public static Refusal? ValidateType(string what, string? name)
        => name is { Length: > 0 and <= 100 } && char.IsAsciiLetterLower(name[0]) && name.All(IsTypeCharacter)
            ? null
            : new Refusal(ActorsErrorCode.InvalidKey,
                $"Invalid {what}. Use 1 to 100 characters of a-z, 0-9 and '-', and begin with a letter.");

    internal static bool IsTag(string? tag) => tag is { Length: > 0 and <= TagLengthMax } && Validate("tag", tag) is null;

    private static bool IsTypeCharacter(char c) => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-';
}
