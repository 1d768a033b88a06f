namespace Actors.Sagas.Checks;

/// <summary>Checks that all that share a rate limit agree on its number.</summary>
internal static class SharedRateLimits
{
    internal static IEnumerable<string> FindConflicts(IEnumerable<(StepRateLimit Limit, string Definition)> uses)
    {
        foreach (var shared in uses.GroupBy(use => use.Limit.Name))
        {
            var numbers = shared.DistinctBy(use => use.Limit.PerSecond).Select(use => $"{use.Limit.PerSecond} in '{use.Definition}'");
            if (numbers.Count() == 1) continue;
            yield return $"The rate limit '{shared.Key}' has different numbers of calls a second: {string.Join(", ", numbers)}. "
                + "Use the same number everywhere, or different names.";
        }
    }
}
