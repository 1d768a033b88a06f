using System.Collections.Immutable;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Runs the code of a definition that makes commands and lists. That has no effect.</summary>
internal static class StepCommands
{
    /// <summary>
    /// Makes the command, or returns why it failed. An attempt in doubt stays in doubt: another build may have sent the command.
    /// </summary>
    internal static SagaFailure? Make(StepCall call, out SagaCommand command)
    {
        command = default;
        try
        {
            command = call.Blueprint.Command(call.Attempt.Step, call.Attempt.Undo, WithoutGroup(ContextOf(call), call));
            if (SagaCommand.ValidateKey(command.Kind, command.Key) is { } wrong) return StepFailures.OfDefinition(wrong.Detail, call);
            return IdempotencyKeys.Validate(call, command) is { } fault ? StepFailures.OfKey(fault, call) : null;
        }
        catch (Exception exception)
        {
            return StepFailures.OfDefinition(exception, call.Blueprint, call.Attempt.InDoubt);
        }
    }

    /// <summary>Makes the list of a loop, or returns why it failed.</summary>
    internal static SagaFailure? MakeList(StepCall call, out ImmutableArray<LoopItem> items)
    {
        items = [];
        try
        {
            items = call.Blueprint.Items(call.Attempt.Step, ContextOf(call));
            return null;
        }
        catch (Exception exception)
        {
            return StepFailures.OfDefinition(exception, call.Blueprint, inDoubt: false);
        }
    }

    /// <summary>Which steps of its group are done differs from one attempt to the next, and the command must not.</summary>
    private static SagaContext WithoutGroup(SagaContext context, StepCall call)
    {
        if (call.Attempt.Undo || call.Step.Group is not { } group) return context;

        var members = call.Blueprint.Plan.Steps.Where(step => step.Group == group).Select(step => step.Name);
        return context with { Results = context.Results.RemoveRange(members) };
    }

    /// <summary>Any part of a response can be marked as a secret. The types of a saga class would read such an object as empty.</summary>
    private static SagaContext ContextOf(StepCall call)
    {
        var context = call.State.ToContext(call.Id);
        if (call.Attempt.Item is { } item) context = SagaLoops.WithItem(context, call.State, call.State.Step!, item, call.Attempt.Undo);
        if (call.Blueprint is JsonBlueprint) return context;

        var responses = call.Blueprint.Plan.Steps
            .Where(step => step.Do == SagaCommand.HttpKind && context.Results.ContainsKey(step.Name))
            .ToDictionary(step => step.Name, step => SecretJson.Reveal(context.Results[step.Name]));
        return context with { Results = context.Results.SetItems(responses), Responses = [.. responses.Keys] };
    }
}
