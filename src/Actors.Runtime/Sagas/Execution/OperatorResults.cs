using System.Text.Json;
using Actors.Contracts;
using Actors.Records;
using Actors.Sagas.Definitions;

namespace Actors.Sagas;

/// <summary>
/// Checks the result that an operator gives to a step. A result cannot be replaced, so a saga would wait permanently at the step that
/// cannot read it.
/// </summary>
internal static class OperatorResults
{
    /// <summary>Returns why the current step cannot be marked as done with this result, or null.</summary>
    /// <param name="blueprint">The saga's definition.</param>
    /// <param name="saga">The saga, which is stuck or paused.</param>
    /// <param name="result">The result as JSON text; null if the operator has given none.</param>
    internal static Refusal? Check(SagaBlueprint blueprint, SagaState saga, string? result)
    {
        if (saga.Direction == SagaDirection.Backward) return result is null ? null : RefuseForUndo(saga);

        var step = SagaPath.StepOf(blueprint.Plan, saga.Step!);
        if (!TakesResult(saga, step) || !IsRead(blueprint, step)) return null;

        var type = blueprint is JsonBlueprint ? null : blueprint.Results.Find(step.Name)?.Type;
        if (result is null || JsonElement.Parse(result).ValueKind == JsonValueKind.Null)
        {
            // A loop can go on without the results that do not fit. The step that needs them is then stuck, and can be repaired.
            if (step.Parallelism is not null && saga.LastError?.Code == SagaErrorCodes.TooLarge) return null;

            var form = type is null ? "as JSON" : $"as the JSON of {TypeNames.Of(type)}";
            return Invalid($"The saga needs the result of '{step.Name}'. Add 'result' with the step's reply, {form}.");
        }

        // The payload of a signal is read like any that arrives.
        return type is null || step.Class == SagaStepClass.Wait ? null : CheckType(step, type, result);
    }

    /// <summary>An operator who gives the result of a charge expects its refund, and the saga would skip that.</summary>
    private static Refusal RefuseForUndo(SagaState saga) => SagaDecisions.Conflict(
        saga,
        $"It compensates, so 'mark-done' would skip the undo of '{saga.Step}', and takes no result. "
        + "If the step was executed, undo it by hand. Then use 'mark-done' without a result.");

    /// <summary>Conditions and waits for several signals have rules of their own. A loop without a list gets an empty one.</summary>
    private static bool TakesResult(SagaState saga, SagaPlanStep step)
    {
        if (step.Class is SagaStepClass.Condition or SagaStepClass.Hold || step.IsLocal) return false;
        if (step.Class == SagaStepClass.Wait) return step.Signal is not null && SagaSignals.ReplyTo(saga, step) is null;
        return step.Parallelism is null || SagaLoops.CurrentItem(saga) is not null;
    }

    private static bool IsRead(SagaBlueprint blueprint, SagaPlanStep step)
    {
        if (blueprint is JsonBlueprint json) return json.UseOf(step.Name) > ResultUse.Stored || IsReadByUndo(json, step);
        if (blueprint.Results.Find(step.Name) is not { } source) return false;
        if (source.IsRead) return true;

        // The start finds neither every lambda that reads, nor a parent. A definition declares a result's type in order to read it.
        return source.Type is not null && !source.IsInferred;
    }

    private static bool IsReadByUndo(JsonBlueprint json, SagaPlanStep step) => json.Steps
        .SelectMany(one => one.Undo?.Templates.Placeholders ?? [])
        .Any(placeholder => placeholder.UseOf(step.Name) > ResultUse.Stored);

    private static Refusal? CheckType(SagaPlanStep step, Type type, string result)
    {
        try
        {
            SagaJson.Of(type).Read(result, step.Do == SagaCommand.HttpKind ? JsonOrigin.Response : JsonOrigin.Stored);
            return null;
        }
        catch (JsonException exception)
        {
            return Invalid($"The result of '{step.Name}' must be the JSON of {TypeNames.Of(type)}. {Explain(type, result, exception)}");
        }
    }

    /// <summary>The message about a stored value would advise a developer to change the type.</summary>
    private static string Explain(Type type, string result, Exception exception)
    {
        try
        {
            SagaJson.Of(type).Normalize(result);
            return exception.Message;
        }
        catch (JsonException sent)
        {
            return JsonErrors.Explain(type, "result", result, sent, SagaJson.Of(type).Sent);
        }
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
