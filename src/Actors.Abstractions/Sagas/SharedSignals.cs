using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>
/// Finds the waits that share a signal. A saga receives each signal once, so one that has passed a required wait cannot be a second answer.
/// An optional wait and <c>Until</c> only end early, and leave their signal to a later wait.
/// </summary>
internal static class SharedSignals
{
    /// <summary>Gives each wait its <see cref="SagaPlanStep.EarlierWaits"/>.</summary>
    internal static ImmutableArray<SagaPlanStep> Link(ImmutableArray<SagaPlanStep> steps) =>
    [
        .. steps.Select((step, index) => FindEarlierWaits(steps, index) is [_, ..] earlier
            ? step with { EarlierWaits = [.. earlier.Select(wait => wait.Name)] }
            : step),
    ];

    /// <summary>Explains each wait all of whose signals an earlier required wait can take.</summary>
    internal static IEnumerable<string> FindMistakes(SagaPlan plan)
    {
        foreach (var (index, step) in plan.Steps.Index())
        {
            var earlier = FindEarlierWaits(plan.Steps, index);
            if (earlier.Count == 0) continue;
            if (step.Signals.Except(earlier.SelectMany(wait => wait.Signals)).Any()) continue;

            yield return $"The step '{step.Name}' waits only for signals that the step '{earlier[0].Name}' can take first. A saga receives "
                + "each signal once, so that cannot be a second answer. Give each wait its own signals. "
                + "Only if the second wait follows a reminder for the same answer, make the first one optional.";
        }
    }

    private static List<SagaPlanStep> FindEarlierWaits(ImmutableArray<SagaPlanStep> steps, int index)
    {
        var step = steps[index];
        if (step.Do != SagaCommand.SignalKind) return [];
        return
        [
            .. steps.Take(index)
                .Where(earlier => earlier is { Do: SagaCommand.SignalKind, ContinueOn: null })
                .Where(earlier => earlier.Signals.Intersect(step.Signals).Any())
                .Where(earlier => !AreAlternatives(steps, earlier, step)),
        ];
    }

    /// <summary>Whether the steps are in the two branches of one condition, so that no saga reaches both.</summary>
    private static bool AreAlternatives(ImmutableArray<SagaPlanStep> steps, SagaPlanStep one, SagaPlanStep other)
        => BranchesOf(steps, one).Any(branch => BranchesOf(steps, other).Contains((branch.When, !branch.IsOtherwise)));

    private static IEnumerable<(string When, bool IsOtherwise)> BranchesOf(ImmutableArray<SagaPlanStep> steps, SagaPlanStep step)
    {
        while (step.When is { } condition)
        {
            yield return (condition, step.IsOtherwise);
            step = steps.First(other => other.Name == condition);
        }
    }
}
