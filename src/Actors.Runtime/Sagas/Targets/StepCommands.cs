using System.Collections.Immutable;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Runs the code of a definition that makes commands and lists. That has no effect.</summary>
internal static class StepCommands
{
    /// <summary>Makes the command, or returns why it failed.</summary>
    internal static CallOutcome.Failed? Make(StepCall call, out SagaCommand command)
    {
        command = call.Command ?? default;
        if (call.Command is not null) return null;

        var inDoubt = call.Attempt.InDoubt;

        // Commands are also made during the calls of others, and must not depend on the context of those.
        using var ambient = call.State.Context.EnterScope();
        try
        {
            command = call.Blueprint.Command(call.Attempt.Step, call.Attempt.Undo, WithoutGroup(ContextOf(call), call));
            if (SagaCommand.ValidateKey(command.Kind, command.Key) is { } wrongTarget)
            {
                return StepFailures.CannotBeMade(SagaErrorCodes.DefinitionFailed, wrongTarget.Detail, inDoubt);
            }

            var wrongKey = IdempotencyKeys.Validate(call, command) ?? ValidateLifetime(call, command);
            return wrongKey is null ? null : StepFailures.CannotBeMade(SagaErrorCodes.InvalidKey, wrongKey, inDoubt);
        }
        catch (Exception exception)
        {
            return StepFailures.OfDefinition(exception, call.Blueprint, inDoubt) with { Exception = OfApplication(exception, call) };
        }
    }

    /// <summary>Makes the list of a loop, or returns why it failed.</summary>
    internal static CallOutcome.Failed? MakeList(StepCall call, out ImmutableArray<LoopItem> items)
    {
        items = [];
        using var ambient = call.State.Context.EnterScope();
        try
        {
            items = call.Blueprint.Items(call.Attempt.Step, ContextOf(call));
            return null;
        }
        catch (Exception exception)
        {
            return StepFailures.OfDefinition(exception, call.Blueprint, inDoubt: false) with { Exception = OfApplication(exception, call) };
        }
    }

    /// <summary>A request in doubt must still be decided, and a definition in JSON was checked when it was added.</summary>
    private static string? ValidateLifetime(StepCall call, SagaCommand command)
    {
        if (call.Attempt.InDoubt || call.Blueprint is JsonBlueprint) return null;

        // A query may be repeated at any time.
        return call.Step.Class == SagaStepClass.Query ? null : IdempotencyHeader.ValidateLifetime(command);
    }

    /// <summary>Returns the exception if a class has thrown it. A definition in JSON has no code that a stack trace could show.</summary>
    private static Exception? OfApplication(Exception exception, StepCall call) => call.Blueprint is JsonBlueprint ? null : exception;

    /// <summary>
    /// Hides the results of the step's own group from its command. They can differ between two attempts, and the command must not.
    /// </summary>
    private static SagaContext WithoutGroup(SagaContext context, StepCall call)
    {
        if (call.Attempt.Undo || call.Step.Group is not { } group) return context;

        var members = call.Blueprint.Plan.Steps.Where(step => step.Group == group).Select(step => step.Name);
        return context with { Results = context.Results.RemoveRange(members) };
    }

    /// <summary>
    /// Returns what the definition's code can read. For a class, the secrets in responses are revealed, because its types would read the
    /// mark of a secret as an empty object.
    /// </summary>
    private static SagaContext ContextOf(StepCall call)
    {
        var context = StepContexts.Of(call.Id, call.State, call.Attempt.Item, call.Attempt.Undo);
        if (call.Blueprint is JsonBlueprint) return context;
        if (call.UndoneRequest is RequestState.InDoubt) context = context with { InDoubt = call.Step.Name };

        var done = call.Blueprint.Plan.Steps.Where(step => context.Results.ContainsKey(step.Name)).ToList();
        var revealed = done
            .Where(step => step.Do == SagaCommand.HttpKind || SagaCommand.IsChild(step.Do))
            .ToDictionary(step => step.Name, step => SecretJson.Reveal(context.Results[step.Name]));
        var responses = done.Where(step => step.Do == SagaCommand.HttpKind).Select(step => step.Name);
        return context with { Results = context.Results.SetItems(revealed), Responses = [.. responses] };
    }
}
