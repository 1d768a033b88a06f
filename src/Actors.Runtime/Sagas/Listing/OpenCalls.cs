using System.Collections.Immutable;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;

namespace Actors.Sagas;

/// <summary>Finds the calls of a saga that have no result yet. They are not stored: the definition makes them again.</summary>
internal static class OpenCalls
{
    /// <summary>Whether a call that can have an effect is in doubt. Without the plan, a query in doubt counts too.</summary>
    internal static bool IsAnyInDoubt(SagaState state, SagaPlan? plan)
    {
        if (state.IsFinal()) return false;

        if (plan is null) return state.Round.IsAnyInDoubt;
        return AttemptsOf(state, plan).Any(attempt => IsInDoubt(state, plan, attempt));
    }

    /// <summary>Describes the calls without a result. It runs the code of the definition, so it is too slow for lists.</summary>
    internal static ImmutableArray<SagaCall> Describe(string id, SagaState state, SagaBlueprint blueprint, SagaOptions options)
    {
        if (state.IsFinal()) return [];

        var secrets = new Lazy<CallSecrets>(() => new CallSecrets(id, [.. state.Values()], options.Secrets.Values));
        var calls = AttemptsOf(state, blueprint.Plan).Select(attempt => new StepCall(id, blueprint, state, attempt, state.UpdatedAt));
        return [.. calls.Select(call => Describe(call.IsForward || call.Attempt.Undo ? call : call.Undone(), secrets))];
    }

    /// <summary>Whether another input would give a request in doubt another key, so that its service would execute it again.</summary>
    internal static bool ChangesKey(string id, SagaState state, SagaBlueprint blueprint, string input)
    {
        if (state.IsFinal()) return false;

        var calls = AttemptsOf(state, blueprint.Plan)
            .Concat(LaterDoubts(state, blueprint.Plan))
            .Where(attempt => IsInDoubt(state, blueprint.Plan, attempt))
            .Select(attempt => new StepCall(id, blueprint, state, attempt, state.UpdatedAt))
            .Select(call => call.Attempt.Undo ? call : call.Undone());
        return calls.Any(call => KeyOf(call) is { } key && key != KeyOf(WithInput(call)));

        StepCall WithInput(StepCall call) => call with { State = call.State with { Input = new JsonText(input) } };
    }

    /// <summary>Returns the steps in doubt that the saga undoes after the current one. They are the other members of its group.</summary>
    private static IEnumerable<SagaAttempt> LaterDoubts(SagaState state, SagaPlan plan)
        => from name in state.Undo.Skip(state.Undone + 1)
           let step = SagaPath.IndexOf(plan, name)
           where plan.Steps[step].Parallelism is null && SagaRequests.OfStep(state, plan.Steps[step]) is RequestState.InDoubt
           select new SagaAttempt(step, Undo: false, Number: 1, InDoubt: true);

    private static string? KeyOf(StepCall call)
    {
        if (StepCommands.Make(call, out var command) is not null || command.Http is null) return null;
        return IdempotencyKeys.WithHeader(call, command);
    }

    private static bool IsInDoubt(SagaState state, SagaPlan plan, SagaAttempt attempt)
    {
        // A running child is not shown as a doubt, because its parent will ask it. If the parent is paused or stuck, an operator must look
        // at the child.
        var step = plan.Steps[attempt.Step];
        if (SagaCommand.IsChild(attempt.Undo ? step.Undo : step.Do) && !state.Phase().IsHalted()) return false;
        return attempt.InDoubt && (attempt.Undo || step.Class != SagaStepClass.Query);
    }

    private static IEnumerable<SagaAttempt> AttemptsOf(SagaState state, SagaPlan plan)
    {
        if (state.Direction == SagaDirection.Forward)
        {
            return SagaPath.OpenSteps(state, plan)
                .Where(step => plan.Steps[step].Class is not (SagaStepClass.Wait or SagaStepClass.Condition or SagaStepClass.Hold))
                .Where(step => !plan.Steps[step].IsLocal)
                .SelectMany(AttemptsOfStep);
        }

        var undone = SagaPath.StepToUndo(state, plan);
        var undos = AttemptsOfStep(undone);
        if (SagaRequests.OfStep(state, plan.Steps[undone]) is not RequestState.InDoubt) return undos;

        // The step in doubt is shown before its undo. To undo it by hand, an operator must find out whether it was executed.
        return undos.SelectMany(undo => new[] { undo with { Undo = false, InDoubt = true }, undo })
            .Where(attempt => !attempt.Undo || plan.Steps[undone].Undo is not null);

        IEnumerable<SagaAttempt> AttemptsOfStep(int step)
        {
            if (plan.Steps[step].Parallelism is null) return [SagaRounds.NextAttempt(state, step)];
            return SagaRounds.NextAttempts(state, plan).Where(attempt => attempt.Item is not null);
        }
    }

    private static SagaCall Describe(StepCall call, Lazy<CallSecrets> secrets)
    {
        var shown = new SagaCall
        {
            Step = call.Step.Name,
            Item = call.Attempt.Item,
            IsUndo = call.Attempt.Undo,
            IsInDoubt = IsInDoubt(call.State, call.Blueprint.Plan, call.Attempt),
            Kind = (call.Attempt.Undo ? call.Step.Undo : call.Step.Do)!,
        };
        var target = StepTarget.Of(shown.Kind);
        if (target is ConditionSteps) return shown;

        // Only the failure's code is shown, because its message can quote a secret.
        if (StepCommands.Make(call, out var command) is { } failure) return shown with { Fault = failure.Code };

        if (target is ChildSteps) return shown with { ChildId = secrets.Value.Hide(command.Key, command) };

        // The request id of a command stays hidden. With it, another caller could leave a receipt that answers the step.
        if (target is EntitySteps)
        {
            return shown with { EntityId = secrets.Value.Hide(command.Key, command), Command = command.Name };
        }

        var key = IdempotencyKeys.Of(call, command);
        if (call.Callee is { } callee)
        {
            var grainKey = callee.IsGrain ? secrets.Value.Hide(command.Key, command) : null;
            return shown with { TargetType = TypeNames.Of(callee.Type), GrainKey = grainKey, IdempotencyKey = key };
        }

        var isOwn = command.Headers?.Keys.Any(header => IdempotencyHeader.Is(header, command)) is true;
        return shown with
        {
            Method = command.Name,
            Address = secrets.Value.HideInAddress(command),
            IdempotencyKey = isOwn ? secrets.Value.Hide(key, command) : key,
        };
    }
}
