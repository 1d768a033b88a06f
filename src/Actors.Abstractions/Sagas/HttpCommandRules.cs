namespace Actors.Sagas;

/// <summary>What the options of a request may be. One place, so that definitions in C# and in JSON get the same errors.</summary>
internal static class HttpCommandRules
{
    internal const int StatusMin = 200;
    internal const int StatusMax = 599;
    internal const int ConcurrencyMax = 10_000;
    internal static readonly TimeSpan InProgressMax = TimeSpan.FromDays(89);
    internal static readonly TimeSpan KeyLifetimeMax = TimeSpan.FromDays(SagaRules.RetentionDaysMax);

    /// <summary>Returns everything that is wrong.</summary>
    internal static IEnumerable<string> Validate(HttpCommand command)
    {
        foreach (var status in command.DoneStatuses.Concat(command.RefusedStatuses))
        {
            if (status is < StatusMin or > StatusMax) yield return $"The status {status} is not valid. Use {StatusMin} to {StatusMax}.";
        }

        foreach (var status in command.DoneStatuses.Intersect(command.RefusedStatuses))
        {
            yield return $"The status {status} means both done and refused. Remove it from one list.";
        }

        foreach (var path in command.SecretResults.Where(path => path.Split('.').Any(IsNoName)))
        {
            yield return $"The secret result '{path}' is no path. Use names or '*', separated by '.', such as 'cards.*.number'.";
        }

        if (command.RefusalCodePath is { } codePath && codePath.Split('.').Any(name => IsNoName(name) || name == "*"))
        {
            yield return $"The path of the refusal's code, '{codePath}', is not valid. Use names or numbers, separated by '.', "
                + "such as 'error.code'.";
        }

        if (command.KeyLifetime < SagaRules.WaitMin || command.KeyLifetime > KeyLifetimeMax)
        {
            yield return $"KeyLifetime is {command.KeyLifetime}. Use 1 s to {KeyLifetimeMax.Days} days.";
        }

        if (command.InProgressMax < SagaRules.WaitMin || command.InProgressMax > InProgressMax)
        {
            yield return $"InProgressMax is {command.InProgressMax}. Use 1 s to {InProgressMax.Days} days.";
        }

        if (command.ConcurrencyMax is < 1 or > ConcurrencyMax)
        {
            yield return $"ConcurrencyMax is {command.ConcurrencyMax}. Use 1 to {ConcurrencyMax}.";
        }
    }

    // A path in another notation, such as JSONPath, would match nothing, and so hide nothing.
    private static bool IsNoName(string name) => name is "" or "$" || name != name.Trim() || name.AsSpan().ContainsAny("[{/");
}
