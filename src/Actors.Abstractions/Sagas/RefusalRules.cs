namespace Actors.Sagas;

/// <summary>What a step may declare about going on without a result. Definitions in C# and in JSON get the same errors.</summary>
internal static class RefusalRules
{
    /// <summary>Codes that leave open whether the step was executed, or that say nothing about its target's decision.</summary>
    internal static readonly string[] Undecided =
    [
        SagaErrorCodes.Timeout, SagaErrorCodes.CallFailed, SagaErrorCodes.UnderWay, SagaErrorCodes.InProgressExpired,
        SagaErrorCodes.HeldBack, SagaErrorCodes.UnreadableReply, SagaErrorCodes.DoubtExpired, SagaErrorCodes.DefinitionFailed,
        SagaErrorCodes.RequestChanged, SagaErrorCodes.Poison, SagaErrorCodes.UnexpectedReply,
        "outcome-unknown", "unavailable", "overloaded", "fenced", "row-held",
    ];

    /// <summary>Returns what is wrong with a step, as the ends of sentences.</summary>
    internal static IEnumerable<string> Validate(SagaPlanStep step)
    {
        if (!step.ExpectsRefusals || step.ExpectsOnlyRetries) yield break;

        const string What = "continues after a refusal, ends by a signal, or retries refusals after more than 1 h";
        if (step.Class == SagaStepClass.Compensation) yield return $"{What}, but has no command. Remove that, or make it compensatable.";
        if (step.Group is { } group) yield return $"{What}, so it cannot run in parallel. Move it out of the group '{group}'.";
        if (step.Parallelism is not null) yield return $"{What}, so it cannot be a loop. Start a saga for each item instead.";
        if (step.Until is { } signal && Names.ValidateType("signal name", signal) is { } name)
        {
            yield return $"cannot have this signal. {name.Detail}";
        }

        if (step.ContinueOn is []) yield return "continues on no code. Name the codes of the refusals, such as 'card-declined'.";
        foreach (var code in step.ContinueOn ?? [])
        {
            if (RefusalCodes.Validate(code, step.Do) is { } wrong) yield return $"cannot continue on this code. {wrong}";
            if (!Undecided.Contains(code)) continue;
            yield return $"cannot continue on '{code}', which is no refusal: the step may have been executed. Use a code of its target.";
        }
    }

    /// <summary>The payload of a signal is a result, so no other result can have its name.</summary>
    internal static IEnumerable<string> ValidateSignals(SagaPlan plan)
        => from step in plan.Steps
           where plan.Steps.Any(other => other.Name == step.Until && (other.Do != SagaCommand.SignalKind || other.AnyOf is not null))
           select $"The step '{step.Name}' ends by the signal '{step.Until}', which is the name of a step. Rename one of them.";
}
