namespace Actors.Tests.Support;

/// <summary>The first tier of tests needs only the SDK. The second has the trait <see cref="SecondTrait"/>.</summary>
public static class Tier
{
    public const string TraitName = "Tier";

    public const string Second = "2";

    public const string SecondTrait = $"{TraitName}={Second}";

    private const string Excluding = "--filter-not-trait";

    /// <summary>Whether this process runs only the first tier.</summary>
    public static bool IsFirst { get; private set; }

    /// <summary>Adds the filter of the first tier to the arguments of a suite, unless they select tests themselves.</summary>
    public static string[] Select(string[] arguments)
    {
        string[] selected = SelectsTests(arguments) ? arguments : [.. arguments, Excluding, SecondTrait];
        IsFirst = selected.Zip(selected.Skip(1)).Contains((Excluding, SecondTrait));
        return selected;
    }

    /// <summary>Every helper that starts or looks for another program calls this, so the first tier is the same on every machine.</summary>
    /// <param name="need">What the test needs, such as "PostgreSQL".</param>
    public static void RequireSecond(string need)
    {
        if (!IsFirst) return;

        throw new InvalidOperationException(
            $"A test of the first tier cannot use {need}. Mark the test or its class with [SecondTier], or its row with [SecondTierData].");
    }

    private static bool SelectsTests(string[] arguments)
    {
        // An IDE lists all tests, and selects them later.
        var isIde = arguments.Contains("--server") && !arguments.Contains("dotnettestcli");
        return isIde || arguments.Any(IsSelection);
    }

    private static bool IsSelection(string argument)
        => argument.StartsWith("--filter", StringComparison.Ordinal) && !argument.StartsWith("--filter-not-", StringComparison.Ordinal);
}
