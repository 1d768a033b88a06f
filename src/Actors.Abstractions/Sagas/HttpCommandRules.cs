namespace Actors.Sagas;

/// <summary>What the options of a request may be. One place, so that definitions in C# and in JSON get the same errors.</summary>
internal static class HttpCommandRules
{
    internal const int StatusMin = 200;
    internal const int StatusMax = 599;
    internal const int ConcurrencyMax = 10_000;
    internal static readonly TimeSpan InProgressMax = TimeSpan.FromDays(89);
    internal static readonly TimeSpan KeyLifetimeMax = TimeSpan.FromDays(SagaRules.RetentionDaysMax);

    private static readonly string[] SiloHeaders = ["Actors-", "Connection", "Content-", "Host", "traceparent", "Transfer-Encoding"];

    // A key would replace the credentials in the first two. .NET does not send the others with a request's own headers.
    private static readonly string[] UnfitForKeys = ["Authorization", "Cookie", "Allow", "Expires", "Last-Modified"];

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

        if (command.RefusalCodePath is { } codePath && !IsCodePath(codePath))
        {
            yield return $"The path of the refusal's code, '{codePath}', is not valid. Use names or numbers, separated by '.', "
                + "such as 'error.code'.";
        }

        foreach (var fault in ValidateSuccess(command).Concat(ValidateKeyHeader(command))) yield return fault;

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

    internal static bool IsSetBySilo(string header)
        => Array.Exists(SiloHeaders, prefix => header.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    internal static bool IsHeaderName(string? name)
        => !string.IsNullOrEmpty(name) && name.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_');

    /// <summary>Refuses an own key in a header that the service does not read. Returns null for any other header.</summary>
    internal static string? ValidateHeader(string header, HttpCommand command)
    {
        if (!header.Equals(HttpCommand.DefaultKeyHeader, StringComparison.OrdinalIgnoreCase)) return null;
        if (header.Equals(command.KeyHeader, StringComparison.OrdinalIgnoreCase)) return null;
        return $"The request has the header '{header}', but its service reads the key from '{command.KeyHeader}'. Move the key there.";
    }

    private static IEnumerable<string> ValidateKeyHeader(HttpCommand command)
    {
        var name = command.KeyHeader;
        if (!IsHeaderName(name) || IsSetBySilo(name) || UnfitForKeys.Contains(name, StringComparer.OrdinalIgnoreCase))
        {
            yield return $"The header '{name}' cannot carry the idempotency key. Name the one that the service reads it from, "
                + "such as 'PayPal-Request-Id'.";
        }

        foreach (var header in command.Headers ?? [])
        {
            if (ValidateHeader(header.Key, command) is { } misplaced) yield return misplaced;
        }
    }

    private static IEnumerable<string> ValidateSuccess(HttpCommand command)
    {
        var hasCodes = command.DoneCodes.Count > 0;
        var hasPath = command.DoneCodePath is not null;
        if (hasCodes != hasPath) yield return "The done codes and their path need each other. Set both, such as 'succeeded' at 'status'.";

        if (command.DoneCodePath is { } path && !IsCodePath(path))
        {
            yield return $"The path of the done codes, '{path}', is not valid. Use names or numbers, separated by '.', such as 'status'.";
        }

        foreach (var code in command.DoneCodes)
        {
            if (RefusalCodes.Validate(code, SagaCommand.HttpKind) is { } rule) yield return $"The done code '{code}' is not valid. {rule}";
        }

        foreach (var code in command.DoneCodes.Intersect(command.RefusedCodes))
        {
            yield return $"The code '{code}' means both done and refused. Remove it from one list.";
        }
    }

    private static bool IsCodePath(string path) => !path.Split('.').Any(name => IsNoName(name) || name == "*");

    // A path in another notation, such as JSONPath, would match nothing, and so hide nothing.
    private static bool IsNoName(string name) => name is "" or "$" || name != name.Trim() || name.AsSpan().ContainsAny("[{/");
}
