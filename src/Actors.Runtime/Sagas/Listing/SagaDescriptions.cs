using System.Collections.Immutable;
using System.Diagnostics;
using System.Text;
using Actors.Contracts;
using Actors.Erasure;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>Makes descriptions of stored sagas.</summary>
internal static class SagaDescriptions
{
    /// <summary>Describes a saga without running the code of its definition.</summary>
    /// <param name="id">The saga's id.</param>
    /// <param name="state">The saga.</param>
    /// <param name="plan">Its plan, if this silo has it. It tells which steps can be in doubt.</param>
    internal static SagaDescription Of(string id, SagaState state, SagaPlan? plan = null) => new()
    {
        Definition = state.Definition,
        Id = id,
        IsPurged = ClearingMachine.IsPurged(state),
        Status = state.Status,
        Step = state.Step,
        Direction = state.Direction,
        Version = state.Version,
        DefinitionVersion = state.DefinitionVersion,
        Input = RequestJson.WithoutList(state.Input.Text),
        Result = state.Status == SagaStatus.Compensated || (state.Results.IsEmpty && state.Loops is null) ? null : Results(state),
        Responses = plan is null ? null : [.. ResponsesOf(plan)],
        Error = ErrorOf(state),
        Cause = ShowsCause(state) ? null : state.Cause,
        StartedAt = state.StartedAt,
        UpdatedAt = state.UpdatedAt,
        Tags = state.Tags,
        Attempts = state.IsFinal() ? 0 : state.Attempts + RefusalsAtStep(state),
        NextAttemptAt = state.AwaitsNotice() ? null : state.RetryAt,
        DeadlineAt = state.DeadlineAt,
        Items = PlanDescriptions.OfLoop(state, state.Step, withStatuses: false),
        IsInDoubt = OpenCalls.IsAnyInDoubt(state, plan),
        WaitsAfterRefusal = state.Phase() == SagaPhase.Delayed && state.IsAfterRefusal(),
        StartedBy = state.History is [{ Op: "start" } start, ..] ? start.By : null,
        WaitsFor = WaitReasonOf(state, plan),
        AwaitedSignal = AwaitedSignalOf(state, plan),
        AwaitedSignals = AwaitedSignalsOf(state, plan),
        Parent = state.Parent?.Saga,
        Context = state.Metadata?.Context,
        DueAt = state.DueAt,
        ChildTag = state.HasChildren ? SagaFamily.ChildTagOf(state.Definition, id) : null,
        Locks = [.. SagaHolds.Live(state).Select(hold => new SagaLock(hold.Step, hold.Claim.Lock, hold.Token))],
        TraceId = ActivityContext.TryParse(state.Trace, traceState: null, out var trace) ? trace.TraceId.ToHexString() : null,
    };

    /// <summary>
    /// Describes a saga whose steps this build lacks. The row of a sleeping saga does not say so, and must not: its wait goes on as it
    /// was when the steps are back.
    /// </summary>
    internal static SagaDescription WithoutPlan(string id, SagaState state, CallOutcome.Failed missing)
    {
        var saga = Of(id, state) with { WaitsFor = null };
        if (saga.IsFinal) return saga;

        var error = new SagaError(state.Step, missing.Code, missing.Detail);
        if (state.Phase().ContinuesByItself()) return saga with { Status = SagaStatus.Waiting, Error = error, Cause = state.Cause };
        if (saga.Error is not { } own || own.Code == missing.Code) return saga with { Error = error };
        return saga with { Error = own with { Detail = $"{own.Detail} {missing.Detail}" } };
    }

    /// <summary>The steps whose results are responses of services, and so were not written from a type.</summary>
    internal static IEnumerable<string> ResponsesOf(SagaPlan plan)
        => plan.Steps.Where(step => step.Do == SagaCommand.HttpKind).Select(step => step.Name);

    internal static IEnumerable<SagaDescription> Sort(IEnumerable<SagaDescription> sagas, SagaOrder order) => order switch
    {
        SagaOrder.StartedFirst => sagas.OrderBy(saga => saga.StartedAt),
        SagaOrder.StartedLast => sagas.OrderByDescending(saga => saga.StartedAt),
        SagaOrder.UpdatedFirst => sagas.OrderBy(saga => saga.UpdatedAt),
        SagaOrder.UpdatedLast => sagas.OrderByDescending(saga => saga.UpdatedAt),
        _ => throw new ArgumentOutOfRangeException(nameof(order), order, message: null),
    };

    internal static SagaError? ErrorOf(SagaState state) => ShowsCause(state) ? state.Cause : state.LastError;

    /// <summary>Only the plan tells a wait for a signal from a delay.</summary>
    private static SagaWaitReason? WaitReasonOf(SagaState state, SagaPlan? plan)
    {
        if (!state.Phase().IsActive()) return null;
        if (state.AwaitsNotice()) return state.AwaitedNews;
        if (state.LastError is not null) return SagaWaitReason.Retry;
        if (state.Phase() != SagaPhase.Waiting || plan is null) return null;
        return SagaPath.StepOf(plan, state.Step!).Do switch
        {
            SagaCommand.SignalKind => SagaWaitReason.Signal,
            SagaCommand.DelayKind => SagaWaitReason.Timer,
            _ => SagaWaitReason.Retry,
        };
    }

    private static string? AwaitedSignalOf(SagaState state, SagaPlan? plan)
    {
        if (state.Status != SagaStatus.Running || plan is null) return null;
        var step = SagaPath.StepOf(plan, state.Step!);
        if (SagaSignals.WinnerOf(state, step) is not null) return null;
        return step.Signals.FirstOrDefault(signal => SagaSignals.Find(state, signal) is null);
    }

    private static ImmutableArray<string>? AwaitedSignalsOf(SagaState state, SagaPlan? plan)
    {
        if (AwaitedSignalOf(state, plan) is null) return null;
        return SagaPath.StepOf(plan!, state.Step!).AnyOf?.RemoveAll(signal => SagaSignals.Find(state, signal) is not null);
    }

    /// <summary>The record counts the attempts of the current request, and each refusal has ended one.</summary>
    private static int RefusalsAtStep(SagaState state) => state.Direction == SagaDirection.Forward ? state.RefusalsOf(state.Step).Count : 0;

    private static bool ShowsCause(SagaState state)
        => state.Status is SagaStatus.Compensating or SagaStatus.Compensated && SagaFamily.ReportOf(state) != ChildReport.Stuck;

    internal static string Results(SagaState state)
    {
        // Step names need no escaping, and the values are already JSON.
        var text = new StringBuilder("{");
        var unfinished = (state.Loops ?? [])
            .Where(loop => !loop.Value.Results.IsEmpty)
            .Select(loop => new SagaResult(loop.Key, new JsonText(loop.Value.ResultsAsJson())));
        foreach (var result in state.Results.Concat(unfinished))
        {
            if (text.Length > 1) text.Append(',');
            text.Append('"').Append(result.Step).Append("\":").Append(result.Value.Text);
        }

        return text.Append('}').ToString();
    }
}
