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
    /// <param name="saga">The saga, which goes forward.</param>
    /// <param name="result">The result as JSON text; null if the operator has given none.</param>
    internal static Refusal? Check(SagaBlueprint blueprint, SagaState saga, string? result)
    {
        var step = SagaPath.StepOf(blueprint.Plan, saga.Step!);
        if (!TakesResult(saga, step) || !IsRead(blueprint, step)) return null;

        var type = blueprint is JsonBlueprint ? null : blueprint.Results.Find(step.Name)?.Type;
        if (result is null || JsonElement.Parse(result).ValueKind == JsonValueKind.Null)
        {
            var form = type is null ? "as JSON" : $"as the JSON of {TypeNames.Of(type)}";
            return Invalid($"The saga needs the result of '{step.Name}', so nothing was changed. Add 'result' with the step's reply, {form}.");
        }

        // The payload of a signal is read like any that arrives.
        return type is null || step.Class == SagaStepClass.Wait ? null : CheckType(step, type, result);
    }

    /// <summary>Conditions and waits for several signals have rules of their own. A loop without a list gets an empty one.</summary>
    private static bool TakesResult(SagaState saga, SagaPlanStep step)
    {
        if (step.Class is SagaStepClass.Condition or SagaStepClass.Hold || step.IsLocal) return false;
        if (step.Class == SagaStepClass.Wait) return step.Signal is not null && SagaSignals.ReplyTo(saga, step) is null;
        if (step.Parallelism is null) return true;

        // A loop can go on without the results that do not fit. The step that needs them is then stuck, and can be repaired.
        return SagaLoops.CurrentItem(saga) is not null && saga.LastError?.Code != SagaErrorCodes.TooLarge;
    }

    private static bool IsRead(SagaBlueprint blueprint, SagaPlanStep step)
    {
        if (blueprint is JsonBlueprint json) return json.UseOf(step.Name) > ResultUse.Stored || IsReadByUndo(json, step);
        if (blueprint.Results.Find(step.Name) is not { } source) return false;
        if (source.IsRead) return true;

        // The start does not find every lambda that reads. A method keeps its result only if the definition asks for it.
        return blueprint.Plan.HasSafeDefaults && step.Do == SagaCommand.MethodKind && source.Type is not null;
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
        catch (Exception exception) when (exception is JsonException or NotSupportedException)
        {
            return Invalid($"The result of '{step.Name}' must be the JSON of {TypeNames.Of(type)}. {exception.Message}");
        }
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
