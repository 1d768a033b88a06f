using System.Text;
using Actors.Records;

namespace Actors.Sagas.Targets;

/// <summary>Runs the code of the local steps, inside of the decision that reaches them. See Machine/steps.md.</summary>
internal static class LocalSteps
{
    /// <summary>Adds the local steps that follow a decision to its write.</summary>
    /// <param name="id">The saga's id.</param>
    /// <param name="blueprint">Its definition.</param>
    /// <param name="image">The record before the decision.</param>
    /// <param name="decision">A decision that writes.</param>
    /// <param name="now">The current time.</param>
    internal static SagaDecision AddTo(string id, SagaBlueprint blueprint, RecordImage<SagaState> image, SagaDecision decision, Moment now)
    {
        while (SagaLocalMachine.IsDue(decision.Next, blueprint.Plan, image.Epoch))
        {
            var step = Execute(id, blueprint, image with { State = decision.Next }, now);

            // The step needs another build. The driver finds that too, and leaves the saga to another silo.
            if (!step.Writes) break;
            decision = SagaDecisions.Join(decision, step);
        }

        return decision;
    }

    /// <summary>Decides the local step that the saga is at, if there is one.</summary>
    internal static SagaDecision Execute(string id, SagaBlueprint blueprint, RecordImage<SagaState> image, Moment now)
    {
        var turn = new SagaTurn(image, blueprint.Plan, now);
        if (!SagaLocalMachine.IsDue(image.State, blueprint.Plan, image.Epoch)) return turn.Ignore();

        var call = new StepCall(id, blueprint, image.State!, SagaLocalMachine.AttemptOf(image.State!), now.Utc);
        if ((StepCommands.Make(call, out var command) ?? FindFailure(command)) is { } failure) return SagaLocalMachine.Fail(turn, failure);
        return command switch
        {
            { Time: { } time } => SagaLocalMachine.Wait(turn, time),
            { Event: { } data } => SagaLocalMachine.Emit(turn, command.Name, data),
            _ => SagaLocalMachine.Pass(turn),
        };
    }

    private static CallOutcome.Failed? FindFailure(SagaCommand command) => command switch
    {
        { Kind: SagaCommand.FailKind, Name: not "" } => StepFailures.Create(FailureKind.Refused, command.Name, command.Body),
        { Event: { } data } => ValidateEvent(command.Name, data),
        _ => null,
    };

    /// <summary>An event that the commit cannot write would also keep the step before it from being stored.</summary>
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
