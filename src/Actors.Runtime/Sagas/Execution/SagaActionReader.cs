using System.Text.Json;
using Actors.Attempts;
using Actors.Commands;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;

namespace Actors.Sagas;

/// <summary>Reads the input or result of an operator's action as if it had come the usual way, so that its secrets are marked.</summary>
internal sealed class SagaActionReader(string id, SagaBlueprint? blueprint, ICommandTargets targets)
{
    private const string EntityPrefix = $"{GrainTypes.Entity}/";

    /// <summary>Returns the action with its values in the form in which they are stored, and a refusal if they are not valid.</summary>
    internal (ActOnSaga Action, Refusal? Refusal) Read(ActOnSaga action, SagaState? saga)
    {
        if (blueprint is null) return (action, null);
        if (action.Input is { } edited)
        {
            var (whole, unmatched) = saga is null ? (edited, null) : WorkInputs.KeepSecrets(saga.Input.Text, edited);
            if (unmatched is not null) return (action, unmatched);

            var (input, refusal) = blueprint.ReadInput(id, whole);
            var mustKeepKeys = refusal is null && action.NotExecuted is null;
            if (mustKeepKeys && saga is not null && OpenCalls.ChangesKey(id, saga, blueprint, input))
            {
                const string Rule =
                    "A request may have been executed, and this input would change its idempotency key. Keep what the key uses.";
                refusal = SagaDecisions.Conflict(saga, Rule);
            }

            return (action with { Input = input }, refusal);
        }

        if (saga is not { Step: { } name }) return (action, null);

        // The machine refuses the action in other phases and at other steps, and that is the better answer.
        var isAtStep = saga.Phase().IsHalted() && (action.Step ?? name) == name;
        var marksDone = action.Verb == SagaVerb.MarkDone && isAtStep;
        if (marksDone && OperatorResults.Check(blueprint, saga, action.Result) is { } unusable) return (action, unusable);
        if (action.Result is not { } result || saga.Direction == SagaDirection.Backward) return (action, null);

        var step = SagaPath.IndexOf(blueprint.Plan, name);
        if (blueprint.Plan.Steps[step].AnyOf is { } signals) return ReadOneOf(signals, action, result);
        if (blueprint.Plan.Steps[step].Do == SagaCommand.SignalKind)
        {
            var (payload, refusal) = blueprint.ReadSignal(name, result);
            return (action with { Result = payload }, refusal);
        }

        if (CommandOf(step, saga) is { } command) result = MarkAsReply(command, result, saga);
        return (action with { Result = blueprint.MarkResult(step, result) }, null);
    }

    /// <summary>The result of a wait for several signals is an object with one member: a signal's name with its payload.</summary>
    private (ActOnSaga Action, Refusal? Refusal) ReadOneOf(IReadOnlyList<string> signals, ActOnSaga action, string result)
    {
        var value = JsonElement.Parse(result);
        var members = value.ValueKind == JsonValueKind.Object ? value.EnumerateObject().ToList() : [];
        if (members is not [var signal] || !signals.Contains(signal.Name))
        {
            var detail = $"The result must be an object with the payload of one signal. Use one member of: {string.Join(", ", signals)}.";
            return (action, new Refusal(ActorsErrorCode.InvalidRequest, detail));
        }

        var (payload, refusal) = blueprint!.ReadSignal(signal.Name, signal.Value.GetRawText());
        return (action with { Result = $"{{\"{signal.Name}\":{payload}}}" }, refusal);
    }

    private string MarkAsReply(SagaCommand command, string result, SagaState saga)
    {
        if (command.Http is not null)
        {
            var value = JsonElement.Parse(result, new JsonDocumentOptions { MaxDepth = int.MaxValue });
            return new ReplySecrets(command, saga.Values(), settings: []).Mark(value);
        }

        if (!command.Kind.StartsWith(EntityPrefix, StringComparison.Ordinal)) return result;
        return SecretJson.MarkAs(targets.ReplyTypeOf(command.Kind[EntityPrefix.Length..], command.Name), result);
    }

    private SagaCommand? CommandOf(int step, SagaState saga)
    {
        if (blueprint!.Plan.Steps[step].Class == SagaStepClass.Wait) return null;
        try
        {
            return blueprint.Command(step, undo: false, StepContexts.Of(id, saga, SagaLoops.CurrentItem(saga)));
        }
        catch (Exception)
        {
            // The saga reports this as 'definition-failed', and an operator must be able to get past it.
            return null;
        }
    }
}
