using System.Collections.Immutable;
using System.Text.Json;

namespace Actors.Sagas;

/// <summary>What saga definitions and requests may have. One place, so that .NET and HTTP callers get the same refusals.</summary>
internal static class SagaRules
{
    /// <summary>The maximum number of steps of a saga.</summary>
    public const int StepsMax = 200;

    /// <summary>The maximum number of items of a loop.</summary>
    public const int ItemsMax = 1000;

    /// <summary>The longest input, in characters. The saga's record must also have room for the results of the steps.</summary>
    public const int InputLengthMax = 256 * 1024;

    /// <summary>The maximum number of tags of a saga.</summary>
    public const int TagsMax = 16;

    /// <summary>The longest tag, in characters.</summary>
    public const int TagLengthMax = Names.TagLengthMax;

    /// <summary>The longest reason of an operator's action, in characters.</summary>
    public const int ReasonLengthMax = 500;

    /// <summary>The tag of a saga for which a release before 0.8.0 has taken a response for a refusal because of its wording.</summary>
    internal const string GuessedTag = "actors:refusal-guessed";

    /// <summary>The overview stops counting the sagas with that tag at this number.</summary>
    internal const int GuessesCountedMax = 10_000;

    internal const int AttemptsMax = 10_000;
    internal const int DefaultParallelism = 10;
    internal const int ParallelismMax = 100;
    internal const int DelayFactorMax = 10;
    internal const int RetentionDaysMax = 3650;
    internal static readonly TimeSpan TimeoutMin = TimeSpan.FromMilliseconds(10);
    internal static readonly TimeSpan WaitMin = TimeSpan.FromSeconds(1);
    internal static readonly TimeSpan WaitMax = TimeSpan.FromDays(365);
    internal static readonly TimeSpan DelayMin = TimeSpan.FromMilliseconds(1);
    internal static readonly TimeSpan DelayMax = TimeSpan.FromDays(30);
    internal static readonly TimeSpan DurationMax = TimeSpan.FromHours(1);

    /// <summary>Returns what is wrong with the tags, or null.</summary>
    public static Refusal? ValidateTags(IReadOnlyCollection<string> tags)
    {
        ArgumentNullException.ThrowIfNull(tags);
        return tags.Count <= TagsMax && tags.All(Names.IsTag)
            ? null
            : Invalid($"The tags are invalid. Use at most {TagsMax} tags of 1 to {TagLengthMax} characters, without control characters and '/'.");
    }

    /// <summary>Returns what is wrong with the action, or null.</summary>
    public static Refusal? Validate(ActOnSaga request)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.Reason is { Length: > ReasonLengthMax } reason) return Invalid($"The reason has {reason.Length} characters. Use at most {ReasonLengthMax}.");
        if (request.Input is not null && request.Verb != SagaVerb.Retry) return Invalid("Only 'retry' can change the input.");
        if (request.NotExecuted is not null && request.Verb != SagaVerb.Retry) return Invalid("Only 'retry' takes 'notExecuted'.");
        var namesCall = request.Step is not null || request.Item is not null;
        if (namesCall && request.Verb != SagaVerb.MarkDone) return Invalid("Only 'mark-done' takes a step or an item.");
        if (request.Result is not { } result) return null;
        if (request.Verb != SagaVerb.MarkDone) return Invalid("Only 'mark-done' has a result.");
        return result.Length <= InputLengthMax && IsJson(result) ? null : Invalid($"The result is not valid. Use JSON of at most {InputLengthMax} characters.");
    }

    /// <summary>Returns everything that is wrong with a definition, in one or two sentences each.</summary>
    internal static ImmutableArray<string> Validate(SagaPlan plan)
    {
        var faults = ImmutableArray.CreateBuilder<string>();
        if (Names.ValidateType("saga name", plan.Definition) is { } name) faults.Add(name.Detail);
        if (plan.Version < 1) faults.Add($"The version is {plan.Version}. Use 1 or more.");
        if (plan.Retention is { TotalDays: < 1 or > RetentionDaysMax } kept)
        {
            faults.Add($"RetentionDays is {kept.TotalDays}. Use 1 to {RetentionDaysMax}, or 0 to keep sagas permanently.");
        }

        if (plan.Deadline < WaitMin || plan.Deadline > WaitMax) faults.Add($"The deadline is {plan.Deadline}. Use 1 s to 365 days.");
        if (!plan.Steps.Any(step => step.Class != SagaStepClass.Compensation)) faults.Add("The saga has no step that does anything. Add at least one.");
        if (plan.Steps.Length > StepsMax) faults.Add($"The saga has {plan.Steps.Length} steps. Use at most {StepsMax}.");
        if (plan.Steps.Count(step => step.Class == SagaStepClass.Pivot) > 1) faults.Add("The saga has more than one pivot. Use at most one.");
        foreach (var repeated in plan.Steps.GroupBy(step => step.Name, StringComparer.Ordinal).Where(group => group.Count() > 1))
        {
            faults.Add($"{repeated.Count()} steps are named '{repeated.Key}'. Give each step its own name.");
        }

        for (var i = 0; i < plan.Steps.Length; i++)
        {
            var step = plan.Steps[i];
            faults.AddRange(Validate(step, afterPivot: i > plan.Pivot).Select(fault => $"The step '{step.Name}' {fault}"));
        }

        faults.AddRange(RefusalRules.ValidateSignals(plan));
        faults.AddRange(CompositionRules.ValidateHolds(plan));
        faults.AddRange(LocalStepRules.ValidateSignals(plan));
        return faults.ToImmutable();
    }

    internal static IEnumerable<string> Validate(SagaPlanStep step, bool afterPivot)
    {
        var isUndone = step.Class is SagaStepClass.Compensatable or SagaStepClass.Compensation;
        if (Names.ValidateType("step name", step.Name) is { } wrong) yield return $"cannot have this name. {wrong.Detail}";
        if (step.Class == SagaStepClass.Retriable && !afterPivot) yield return "is retriable but not after a pivot. Make it compensatable, or move it after the pivot.";
        if (isUndone && afterPivot) yield return "is after the pivot, where nothing is undone. Make it retriable, or move it before the pivot.";
        if (step.Class == SagaStepClass.Compensation && step.Do is not null) yield return "is a compensation but has a command. Remove Do, or make it compensatable.";
        if (step.Class != SagaStepClass.Compensation && step.Do is null) yield return "has no command. Add one with Do.";
        if (step is { Class: SagaStepClass.Compensation, Undo: null }) yield return "has no undo. Add one with Undo.";
        if (step is { Class: SagaStepClass.Compensatable, Undo: null, DeclaresNoUndo: false })
        {
            yield return "has no undo. Add one with Undo, or call WithoutUndo if there is nothing to undo.";
        }

        if (step is { DeclaresNoUndo: true, Undo: not null }) yield return "has both an undo and WithoutUndo. Remove one of them.";
        if (!isUndone && step.Undo is not null) yield return "has an undo, but pivots, queries and retriable steps are never undone. Remove Undo.";
        if (step is { Do: SagaCommand.HttpKind or SagaCommand.MethodKind, Undo: not (null or SagaCommand.MethodKind) } && step.Undo != step.Do)
        {
            yield return "is undone by another target, which cannot know whether the step was executed. Use the same target, or make the undo a compensation of its own.";
        }

        if (step.Class == SagaStepClass.Pivot && step.When is not null) yield return $"is the pivot but depends on '{step.When}'. Move it before or after the condition's steps.";
        if (step.Group is not null && Names.ValidateType("group name", step.Group) is { } group) yield return $"cannot be in this group. {group.Detail}";
        if (step is { Group: not null, Class: not (SagaStepClass.Compensatable or SagaStepClass.Retriable or SagaStepClass.Query) })
        {
            yield return $"cannot run in parallel: only compensatable and retriable steps and queries can. Move it out of the group '{step.Group}'.";
        }

        foreach (var fault in ValidateLoop(step).Concat(RefusalRules.Validate(step))) yield return fault;
        foreach (var fault in CompositionRules.Validate(step)) yield return fault;
        foreach (var fault in LocalStepRules.Validate(step, afterPivot)) yield return fault;
        var isFixedWait = step is { Class: SagaStepClass.Wait, HasComputedTime: false };
        var isValidWait = step.Timeout >= WaitMin && step.Timeout <= WaitMax;
        if (isFixedWait && !isValidWait) yield return $"waits for {step.Timeout}. Use 1 s to 365 days.";
        if (step.Class != SagaStepClass.Wait && (step.Timeout < TimeoutMin || step.Timeout > DurationMax)) yield return $"has a timeout of {step.Timeout}. Use 10 ms to 1 h.";
        foreach (var fault in Validate(step.Retry)) yield return $"has a retry with {fault}";
        foreach (var fault in Validate(step.UndoRetry)) yield return $"has a retry of its undo with {fault}";
    }

    private static IEnumerable<string> ValidateLoop(SagaPlanStep step)
    {
        if (step.Parallelism is not { } items) yield break;
        if (items is < 1 or > ParallelismMax) yield return $"has a parallelism of {items}. Use 1 to {ParallelismMax}.";
        if (step.Group is { } group) yield return $"is a loop, which has its own parallelism. Move it out of the group '{group}'.";
        if (step.Class is not (SagaStepClass.Compensatable or SagaStepClass.Retriable))
        {
            yield return "is a loop. Make it compensatable, or retriable after the pivot.";
        }
    }

    internal static IEnumerable<string> Validate(SagaRetry retry)
    {
        if (retry.Attempts is < 1 or > AttemptsMax) yield return $"{retry.Attempts} attempts. Use 1 to 10,000.";
        if (retry.Delay < DelayMin || retry.Delay > DelayMax) yield return $"a delay of {retry.Delay}. Use 1 ms to 30 days.";
        if (retry.DelayMax < retry.Delay || retry.DelayMax > DelayMax)
        {
            yield return $"a maximum delay of {retry.DelayMax}. Set DelayMax between the first delay and 30 days.";
        }

        if (!(retry.DelayFactor is >= 1 and <= DelayFactorMax)) yield return $"a delay factor of {retry.DelayFactor}. Use 1 to 10.";
    }

    private static bool IsJson(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
