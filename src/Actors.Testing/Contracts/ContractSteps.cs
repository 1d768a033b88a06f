using Actors.Sagas;

namespace Actors.Testing.Contracts;

/// <summary>
/// Records and compares the steps of sagas. A running saga needs a class with its name, its version and the hash of its steps, so an
/// entry has these three in its key, such as "saga transfer 1: 0f3a...". Its value names the steps for the reader.
/// </summary>
internal static class ContractSteps
{
    internal const string PassServices = "Pass the application's services to ActorsContracts.Verify.";

    private const string Separator = ": ";

    /// <summary>Returns null if there are no sagas.</summary>
    internal static SortedDictionary<string, string>? Describe(SagaClasses sagas)
    {
        var steps = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (_, blueprint) in sagas.Built) steps[KeyOf(blueprint.Plan)] = NamesOf(blueprint.Plan);
        return steps.Count == 0 ? null : steps;
    }

    /// <summary>Says which recorded steps this build lacks. A version that is gone altogether is reported through its input.</summary>
    internal static IEnumerable<string> Explain(Contract recorded, SagaClasses sagas)
    {
        var plans = sagas.Built.Select(one => one.Blueprint.Plan).ToList();
        foreach (var (key, names) in recorded.Steps ?? [])
        {
            if (plans.Exists(plan => KeyOf(plan) == key)) continue;

            var saga = key.Split(Separator)[0];
            var fault = sagas.Failed.GetValueOrDefault(saga) ?? sagas.Failed.GetValueOrDefault(saga + ContractRoots.Superseded);
            if (fault is not null)
            {
                yield return $"The steps of '{saga}' can no longer be checked. {fault} {PassServices}";
            }
            else if (plans.Find(plan => NameOf(plan) == saga) is { } changed)
            {
                yield return ExplainChange(key, names, changed);
            }
        }
    }

    private static string ExplainChange(string key, string before, SagaPlan plan)
    {
        var now = NamesOf(plan);
        var change = now == before ? "They have other classes, targets, branches or waits." : $"They were: {before}. They are: {now}.";
        return $"The steps of '{NameOf(plan)}' have changed, so its running sagas could not continue. {change} "
            + "Keep the class with the old steps, and give the new steps a class with a higher Version in [Saga]. "
            + $"If no unfinished saga has the old steps, delete the line '{key}' from the file.";
    }

    private static string NameOf(SagaPlan plan) => $"saga {plan.Definition} {plan.Version}";

    private static string KeyOf(SagaPlan plan) => $"{NameOf(plan)}{Separator}{plan.Hash}";

    private static string NamesOf(SagaPlan plan) => string.Join(", ", plan.Steps.Select(step => step.Name));
}
