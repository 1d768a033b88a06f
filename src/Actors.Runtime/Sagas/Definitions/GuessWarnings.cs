namespace Actors.Sagas.Definitions;

/// <summary>Announces the definitions whose sagas can take a 409 or 422 for a refusal because of its wording.</summary>
internal static class GuessWarnings
{
    private const string Risk = "After an attempt in doubt, the wording of a 409 or 422 then decides whether it is a refusal. "
        + "That guess can be wrong.";

    private const string TurnOff = "Then set Actors:Sagas:GuessRefusals to false, which turns off the guess and this warning.";

    /// <summary>Returns null if all requests declare their refusals.</summary>
    internal static string? OfDocument(JsonBlueprint blueprint)
    {
        var requests = string.Join(", ", blueprint.Steps.SelectMany(UndeclaredRequests));
        if (requests.Length == 0) return null;

        var plan = blueprint.Plan;
        return $"Version {plan.Version} of the saga definition '{plan.Definition}' has requests that declare no refusals: {requests}. "
            + $"{Risk} Declare \"refusedCodes\", or \"refusedStatuses\": [409, 422] if all those are final. {TurnOff}";
    }

    /// <summary>A class makes its requests when it runs, so what they declare is unknown. Returns null if no class has any.</summary>
    internal static string? OfClasses(IEnumerable<SagaPlan> plans)
    {
        var names = plans.Where(plan => plan.Steps.Any(HasRequest)).Select(plan => $"'{plan.Definition}'");
        var definitions = string.Join(", ", names.Distinct().Order(StringComparer.Ordinal));
        if (definitions.Length == 0) return null;

        return $"These sagas send HTTP requests, which may declare no refusals: {definitions}. {Risk} "
            + $"Give each HttpCommand its RefusedCodes, or RefusedStatuses = [409, 422] if all those are final. {TurnOff}";
    }

    private static bool HasRequest(SagaPlanStep step)
        => step.Class != SagaStepClass.Query && (step.Do == SagaCommand.HttpKind || step.Undo == SagaCommand.HttpKind);

    private static IEnumerable<string> UndeclaredRequests(JsonStep step)
    {
        if (step.Plan.Class == SagaStepClass.Query) yield break;
        if (step.Do is HttpCall { DeclaresRefusals: false }) yield return $"'{step.Plan.Name}'";
        if (step.Undo is HttpCall { DeclaresRefusals: false }) yield return $"the undo of '{step.Plan.Name}'";
    }
}
