using Actors.Subscriptions;
using static Actors.Overview.FindingCode;

namespace Actors.Overview;

/// <summary>Judges subscriptions.</summary>
internal static class SubscriptionFindings
{
    internal static IEnumerable<Finding> Of(OverviewReading reading)
    {
        var overview = reading.Overview;
        foreach (var problem in overview.SubscriptionProblems.Select(Of).OfType<Finding>()) yield return problem;
        foreach (var paused in reading.PausedSubscriptions) yield return Of(paused);
        foreach (var name in overview.SubscriptionsWithRefusedEvents)
        {
            var advice = $"One can be a second payment. See which: {Command("get", name)}";
            yield return new Finding(SubscriptionRefused, SubjectOf(name), $"Sagas have refused events of {name}", advice);
        }

        foreach (var name in overview.SubscriptionsInLoops)
        {
            var advice = $"If that is not meant to go on: {Command("pause", name)}";
            yield return new Finding(SubscriptionLoop, SubjectOf(name), $"{name} continues a probable loop", advice);
        }
    }

    /// <summary>Returns null if the subscription is only behind because an operator has paused it.</summary>
    internal static Finding? Of(SubscriptionProblem problem)
    {
        var name = problem.Name;
        if (problem.Status == SubscriptionStatus.Stopped)
        {
            var seek = Command("seek --to ''", name);
            return Create(SubscriptionStopped, "has stopped", $"To continue at the oldest event that is kept: {seek}");
        }

        if (problem.DeadLetters > 0)
        {
            var finding = Create(SubscriptionDeadLetters, "could not handle events", $"Fix the cause, then: {Command("retry", name)}");
            return finding with { Count = problem.DeadLetters };
        }

        if (problem.Warning is { } warning)
        {
            var advice = $"Correct its selection. See it: {Command("get", name)}";
            return new Finding(SubscriptionSelection, SubjectOf(name), $"{name} selects events that cannot happen", advice)
            {
                Detail = warning,
            };
        }

        if (problem.Status == SubscriptionStatus.Paused) return null;
        return Create(SubscriptionBehind, "is behind", $"Check its subscriber or destination: {Command("get", name)}");

        Finding Create(FindingCode code, string state, string advice)
            => new(code, SubjectOf(name), $"{name} {state}", advice) { PrivateDetail = problem.Detail, Since = problem.Since };
    }

    private static Finding Of(PausedSubscription paused)
    {
        var cause = paused.HasUndelivered ? $"{paused.Name} is paused, and events wait" : $"{paused.Name} is paused";
        return new Finding(SubscriptionPaused, SubjectOf(paused.Name), cause, $"To continue: {Command("resume", paused.Name)}")
        {
            PrivateDetail = paused.Reason,
        };
    }

    private static FindingSubject SubjectOf(string name) => new(SubjectKind.Subscription, name);

    private static string Command(string verb, string name) => Shell.Command($"actors subscription {verb}", name);
}
