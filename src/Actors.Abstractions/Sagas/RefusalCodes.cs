namespace Actors.Sagas;

/// <summary>How the code of a refusal may be spelled. Ours are in kebab case. A service's are in whatever spelling it has.</summary>
internal static class RefusalCodes
{
    private const int LengthMax = 100;

    /// <summary>Returns what is wrong with a code that a step lists, or null.</summary>
    /// <param name="code">The code.</param>
    /// <param name="kind">The kind of the step's target.</param>
    internal static string? Validate(string code, string? kind)
    {
        // A child passes on the code of its service.
        if (kind != SagaCommand.HttpKind && !SagaCommand.IsChild(kind)) return Names.ValidateType("code", code)?.Detail;
        return IsOfService(code) ? null : $"Spell the code as the service does, with 1 to {LengthMax} printable ASCII characters.";
    }

    internal static bool IsOfService(string? code)
    {
        if (code is not { Length: > 0 and <= LengthMax }) return false;
        return code == code.Trim() && !code.AsSpan().ContainsAnyExceptInRange(' ', '~');
    }
}
