using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Actors.Input;
using Actors.Records;
using static Actors.Sagas.SagaRules;

namespace Actors.Sagas.Definitions;

/// <summary>Reads and validates a definition in JSON. docs/sagas-in-json.md describes the format.</summary>
internal sealed class DefinitionReader
{
    private const int LengthMax = 64 * 1024;

    private readonly List<JsonStep> _steps = [];
    private readonly HashSet<string> _names = [];

    /// <exception cref="DefinitionException">The document is not valid.</exception>
    internal static JsonBlueprint Read(string name, int version, string document, IDictionary<string, string> secrets)
    {
        if (document.Length > LengthMax) throw new DefinitionException("", $"The definition has {document.Length} characters. Use at most {LengthMax}, and at most {StepsMax} steps.");
        var root = new DefinitionPart(Parse(document), "");
        AllowDescribed(root, "input", "steps", "deadlineSeconds", "deadlineAt", "retentionDays");
        var input = new DeclaredMembers(root.Require("input"));
        var reader = new DefinitionReader();
        var scope = new PlaceholderScope(input, ImmutableDictionary<string, DeclaredMembers?>.Empty);
        reader.ReadSteps(root.Require("steps"), scope, default);
        var computed = TimeCall.Read(SagaCommand.DelayKind, root, "deadlineSeconds", "deadlineAt", scope);
        var deadline = computed is null ? root["deadlineSeconds"]?.Seconds(WaitMin, WaitMax) : null;
        var attribute = new SagaAttribute(name) { Version = version };
        if (root["retentionDays"] is { } days) attribute.RetentionDays = days.Integer(0, RetentionDaysMax);
        var plan = SagaPlan.Create(attribute, deadline, [.. reader._steps.Select(step => step.Plan)]) with
        {
            Hash = Convert.ToHexStringLower(SHA256.HashData(CanonicalJson.Write(document))),
            HasComputedDeadline = computed is not null,
        };
        var blueprint = new JsonBlueprint(plan, document, input, [.. reader._steps], secrets) { ComputedDeadline = computed };
        return blueprint.Faults is [var fault, ..] ? throw root.Require("steps").Fault(fault) : blueprint;
    }

    /// <exception cref="DefinitionException">The text is no JSON that every reader accepts.</exception>
    internal static JsonElement Parse(string json)
    {
        if (!JsonInput.Strict.TryRead(json, out var text, out var fault))
        {
            throw new DefinitionException("", $"The text is not valid JSON. {fault}");
        }

        // Writing gives names and strings one spelling, whichever escapes they had.
        return JsonSerializer.SerializeToElement(JsonElement.Parse(text.Span), ActorsJson.Options);
    }

    /// <summary>Returns what the steps after these can refer to.</summary>
    private PlaceholderScope ReadSteps(DefinitionPart list, PlaceholderScope before, Place place)
    {
        if (!list.Items.Any()) throw list.Fault("There are no steps. Add at least one.");
        var after = before;
        foreach (var part in list.Items)
        {
            var name = part.Require("name").Name("step name");
            if (!_names.Add(name)) throw part.Require("name").Fault($"The name '{name}' is taken. Give each step its own name.");
            if (part["parallel"] is { } group)
            {
                AllowDescribed(part, "name", "parallel");
                if (place.Group is not null) throw part.Fault($"The group is inside of the group '{place.Group}'. Add its steps to that group.");
                after = ReadSteps(group, after, place with { Group = name });
                continue;
            }

            var step = ReadStep(part, name, place.Group is null ? after : before);
            Add(part, step with { Plan = place.Of(step.Plan) });
            if (step.Plan.Do is not null) after = after.After(step);
            if (step.Plan.Class == SagaStepClass.Hold) after = ReadSteps(part.Require("steps"), after, place with { Hold = name });
            if (step.Plan.Class != SagaStepClass.Condition) continue;
            ReadSteps(part.Require("then"), after.InBranch(), place with { When = name, IsOtherwise = false });
            if (part["otherwise"] is { } otherwise) ReadSteps(otherwise, after.InBranch(), place with { When = name, IsOtherwise = true });

            // If one branch fails the saga, the later steps run only after the other one. So they may use results that can be missing.
            if (_steps.Exists(one => one.Plan.When == name && one.Plan.FailCode is not null)) after = after.InBranch();
        }

        return after;
    }

    /// <summary>JSON has no comments, so the document and each step can have a description for their readers.</summary>
    internal static void AllowDescribed(DefinitionPart part, params string[] names)
    {
        part.Allow([.. names, "description"]);
        if (part["description"] is { Value.ValueKind: not JsonValueKind.String } wrong) throw wrong.Fault("The value must be a string.");
    }

    private void Add(DefinitionPart part, JsonStep step)
    {
        var afterPivot = _steps.Exists(one => one.Plan.Class == SagaStepClass.Pivot);
        if (Validate(step.Plan, afterPivot).FirstOrDefault() is { } fault) throw part.Fault($"The step '{step.Plan.Name}' {fault}");
        if (step.Plan is { FailCode: not null, When: null }) throw part.Fault("Every saga would fail. Move the step into a condition.");
        foreach (var (signal, members) in step.Signals)
        {
            var other = _steps.Find(one => one.Signals.Any(same => same.Name == signal && !same.Members.Matches(members)));
            if (other is null) continue;
            throw part.Fault($"The signal '{signal}' has other members in the step '{other.Plan.Name}'. Use the same.");
        }

        _steps.Add(step);
    }

    private static JsonStep ReadStep(DefinitionPart part, string name, PlaceholderScope scope)
    {
        if (part["when"] is { } condition)
        {
            AllowDescribed(part, "name", "when", "then", "otherwise");
            return new JsonStep(SagaPlanStep.Create(name, SagaStepClass.Condition) with { Do = SagaCommand.ConditionKind }, new ConditionCall(condition, scope));
        }

        if (part["hold"] is { } lockName)
        {
            AllowDescribed(part, "name", "hold", "permits", "timeoutSeconds", "steps");
            var hold = SagaPlanStep.Create(name, SagaStepClass.Hold) with
            {
                Do = SagaCommand.LockKind,
                Permits = part["permits"]?.Integer(1, CompositionRules.PermitsMax),
                LockTimeout = part["timeoutSeconds"]?.Seconds(WaitMin, WaitMax),
            };
            return new JsonStep(hold, new LockCall(lockName, scope));
        }

        return LocalStepReader.Read(part, name, scope) ?? ReadCalls(part, name, scope);
    }

    private static JsonStep ReadCalls(DefinitionPart part, string name, PlaceholderScope scope)
    {
        const string Kinds = "do, parallel, when, hold, signal, signals, delaySeconds, delayUntil, emit, fail";
        if ((part["do"] ?? part["undo"]) is null) throw part.Fault($"The step does nothing. Add one of: {Kinds}.");
        AllowDescribed(
            part, "name", "class", "do", "undo", "timeoutSeconds", "retry", "undoRetry", "forEach", "parallelism", "continueOn", "until");
        var until = part["until"];
        until?.Allow("name", "signal");
        var list = part["forEach"] is { } items ? new JsonList(name, items, scope) : null;
        if (list is null && part["parallelism"] is { } stray) throw stray.Fault("Only a loop has a parallelism. Add 'forEach'.");
        scope = scope with { List = list?.Source };
        var word = part["class"]?.OneOf("compensatable", "pivot", "retriable", "query", "compensation");
        if (word is null or "compensatable" && part["undo"] is null)
        {
            throw part.Fault(
                "The step has no 'undo'. Add one, or \"undo\": \"none\" if there is nothing to undo, "
                + "or use the 'class' pivot, retriable or query.");
        }

        var plan = SagaPlanStep.Create(name, word is null ? SagaStepClass.Compensatable : Enum.Parse<SagaStepClass>(word, ignoreCase: true));
        var command = part["do"] is { } forward ? JsonCall.Read(forward, scope) : null;
        var declaresNoUndo = part["undo"] is { Value.ValueKind: JsonValueKind.String, Text: "none" };
        var backward = declaresNoUndo ? null : part["undo"];
        var undo = backward is null ? null : JsonCall.Read(backward, command is null ? scope : scope.With(name, command));
        plan = plan with
        {
            Do = command?.Kind,
            Undo = undo?.Kind,
            DeclaresNoUndo = declaresNoUndo,
            Timeout = part["timeoutSeconds"]?.Seconds(TimeoutMin, DurationMax) ?? plan.Timeout,
            Retry = RetryReader.Read(part["retry"], plan.Retry, code => ReadCode(code, command)),
            UndoRetry = RetryReader.Read(part["undoRetry"], plan.UndoRetry, code => ReadCode(code, undo)),
            Parallelism = list is null ? null : part["parallelism"]?.Integer(1, ParallelismMax) ?? DefaultParallelism,
            ContinueOn = part["continueOn"]?.Items.Select(code => ReadRefusal(code, command)).ToImmutableArray(),
            Until = until?.Require("name").Name("signal name"),
        };
        return new JsonStep(plan, command, undo, until is null ? null : new DeclaredMembers(until.Require("signal"))) { List = list };
    }

    private static string ReadCode(DefinitionPart part, JsonCall? command)
    {
        if (command is not (HttpCall or ChildCall)) return part.Name("code");
        return RefusalCodes.Validate(part.Text, command.Kind) is { } wrong ? throw part.Fault(wrong) : part.Text;
    }

    private static string ReadRefusal(DefinitionPart part, JsonCall? command)
    {
        var code = ReadCode(part, command);
        if (command is not HttpCall request || !request.LeavesDoubt(code)) return code;
        throw part.Fault($"After '{code}' the request may have been executed. If not, add the status to 'refusedStatuses'.");
    }

    private readonly record struct Place(string? Group, string? When, bool IsOtherwise, string? Hold)
    {
        internal SagaPlanStep Of(SagaPlanStep step) => step with { Group = Group, When = When, IsOtherwise = IsOtherwise, Hold = Hold };
    }
}
