using System.Text;
using Actors.Records;

namespace Actors.Sagas.Targets;

/// <summary>Runs the code of the local steps, inside of the decision that reaches them. See Machine/steps.md.</summary>
internal static class LocalSteps
{
    /// <summary>Adds the local steps that follow a decision to its write.</summary>
    /// <param name="id">The saga's id.</param>
    /// <param name="blueprint">Its definition.</param>
    /// <param name="context">The context of the decision.</param>
    /// <param name="decision">A decision that writes.</param>
    internal static SagaDecision AddTo(string id, SagaBlueprint blueprint, DecisionContext context, SagaDecision decision)
    {
        while (SagaLocalMachine.IsDue(decision.Next, blueprint.Plan, context.Image.Epoch))
        {
            var step = Execute(id, blueprint, context.With(decision.Next) with { KnownPlan = blueprint.Plan });

            // Only the driver can leave the saga to another build, because it must end the activation. It runs the step once more.
            if (step.Reply.Action is SagaAction.AwaitBuild || !step.Writes) break;
            decision = SagaDecisions.Join(decision, step);
        }

        return decision;
    }

    /// <summary>Decides the local step that the saga is at, if there is one.</summary>
    internal static SagaDecision Execute(string id, SagaBlueprint blueprint, DecisionContext context)
    {
        if (!SagaLocalMachine.IsDue(context.Saga, blueprint.Plan, context.Image.Epoch)) return context.Ignore();

        var call = new StepCall(id, blueprint, context.Saga!, SagaLocalMachine.AttemptOf(context.Saga!), context.Now.Utc);
        var failure = StepCommands.Make(call, out var command) ?? FindFailure(command);
        if (failure is not null) return SagaLocalMachine.Fail(context, failure);
        return command switch
        {
            { Time: { } time } => SagaLocalMachine.Wait(context, time),
            { Event: { } data } => SagaLocalMachine.Emit(context, command.Name, data),
            _ => SagaLocalMachine.Pass(context),
        };
    }

    private static CallOutcome.Failed? FindFailure(SagaCommand command) => command switch
    {
        { Kind: SagaCommand.FailKind, Name: not "" } => StepFailures.Create(FailureKind.Refused, command.Name, command.Body),
        { Event: { } data } => ValidateEvent(command.Name, data),
        _ => null,
    };

    /// <summary>
    /// Returns why an event cannot be stored, or null. In the commit, it would take the result of the previous step with it.
    /// </summary>
    private static CallOutcome.Failed? ValidateEvent(string type, object data)
    {
        int bytes;
        try
        {
            bytes = Encoding.UTF8.GetByteCount(StateJson.WriteWhole(data, data.GetType()));
        }
        catch (Exception exception)
        {
            var cause = $"The event '{type}' cannot be stored as JSON. {exception.Message}";
            return StepFailures.Create(FailureKind.Invalid, SagaErrorCodes.DefinitionFailed, cause) with { Exception = exception };
        }

        if (bytes <= LocalStepRules.EventBytesMax) return null;
        var detail = $"The event '{type}' has {bytes} bytes. Use at most {LocalStepRules.EventBytesMax}, with ids instead of large values.";
        return StepFailures.Create(FailureKind.Invalid, SagaErrorCodes.TooLarge, detail);
    }
}
