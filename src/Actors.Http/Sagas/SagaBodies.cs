using System.Text.Json;
using Actors.Requests;

namespace Actors.Sagas;

/// <summary>The JSON of sagas over HTTP. It is separate from the records between silos, so that each can change by itself.</summary>
internal static class SagaBodies
{
    internal static SagaBody Of(SagaDescription saga) => new(
        saga.Definition,
        saga.Id,
        saga.Status,
        saga.Step,
        saga.Direction,
        saga.Version,
        saga.IsPurged ? true : null,
        saga.Input.Length == 0 ? null : Json(saga.Input),
        saga.StartedAt,
        saga.UpdatedAt,
        Of(saga.Error),
        Of(saga.Cause),
        saga.Attempts == 0 ? null : saga.Attempts,
        saga.NextAttemptAt,
        saga.DeadlineAt,
        saga.Undo.IsEmpty ? null : saga.Undo,
        saga.Result is { } result ? Json(result) : null,
        Of(saga.Items),
        saga.IsInDoubt ? true : null,
        saga.Calls.IsEmpty ? null : [.. saga.Calls.Select(Of)],
        saga.Tags.IsDefaultOrEmpty ? null : saga.Tags,
        saga.StartedBy,
        saga.WaitsAfterRefusal ? true : null,
        saga.WaitsFor,
        saga.AwaitedSignal,
        saga.TraceId,
        saga.Parent is { } parent ? new SagaParentBody(parent.Definition, parent.Id, parent.Step, parent.Item) : null,
        saga.ChildTag,
        saga.Locks.IsEmpty ? null : [.. saga.Locks.Select(Of)],
        saga.AwaitedSignals,
        saga.Context is { Count: > 0 } context ? context : null);

    private static SagaLockBody Of(SagaLock claim) => new(claim.Step, Held: claim.FencingToken is not null, claim.Name, claim.FencingToken);

    private static SagaCallBody Of(SagaCall call) => new(
        call.Step,
        call.Item,
        call.IsUndo,
        call.IsInDoubt,
        call.Kind,
        call.Method,
        call.Address,
        call.IdempotencyKey,
        call.EntityId,
        call.Command,
        call.Fault,
        call.TargetType,
        call.GrainKey,
        call.ChildId);

    internal static SagaHistoryEntryBody Of(SagaHistoryEntry entry)
        => new(entry.At, entry.Step, entry.Op, entry.Outcome, entry.Attempt, entry.Code, entry.Detail, entry.By, entry.Item);

    internal static SagaPlanBody Of(SagaPlan plan) => new(
        plan.Definition,
        plan.Version,
        plan.Hash,
        plan.Deadline?.TotalSeconds,
        [.. plan.Steps.Select(Of)],
        ComputedDeadline: plan.HasComputedDeadline ? true : null);

    private static SagaStepBody Of(SagaPlanStep step) => new(
        step.Name,
        step.Class,
        step.Status,
        step.Group,
        step.IsOtherwise ? null : step.When,
        step.IsOtherwise ? step.When : null,
        step.Do,
        step.Undo,
        step.Timeout.TotalSeconds,
        step.Class is SagaStepClass.Compensation or SagaStepClass.Wait or SagaStepClass.Condition || step.IsLocal ? null : Of(step.Retry),
        step.Undo is null ? null : Of(step.UndoRetry),
        step.Parallelism,
        Of(step.Items),
        step.Class == SagaStepClass.Wait ? null : step.ContinueOn,
        step.Until,
        step is { Class: SagaStepClass.Wait, ContinueOn: not null } ? true : null,
        step.Duration?.TotalSeconds,
        step.Hold,
        step.Permits,
        step.AnyOf,
        step.HasComputedTime ? true : null,
        step.Event,
        step.FailCode,
        step.LockTimeout?.TotalSeconds);

    private static SagaItemsBody? Of(SagaItems? items) => items is null
        ? null
        : new SagaItemsBody(items.Total, items.Done, items.Undone, items.Current, items.Statuses.IsEmpty ? null : items.Statuses);

    private static SagaErrorBody? Of(SagaError? error)
        => error is null ? null : new SagaErrorBody(error.Step, error.Code, error.Detail, error.Item);

    private static SagaRetryBody Of(SagaRetry retry) => new(
        retry.Attempts,
        retry.Delay.TotalSeconds,
        retry.DelayFactor,
        retry.DelayMax.TotalSeconds,
        retry.RetriedCodes);

    internal static JsonElement Json(string text) => JsonSerializer.Deserialize<JsonElement>(text, JsonReplies.Options);

    /// <summary>A new saga.</summary>
    /// <param name="Input">The input that the definition takes.</param>
    /// <param name="Tags">Find the saga in lists.</param>
    internal sealed record StartSagaBody(JsonElement Input, string[]? Tags = null);

    /// <summary>A signal.</summary>
    /// <param name="Payload">What the step that waits for it takes.</param>
    /// <param name="Start">Starts the saga in the same write if it does not exist. An existing saga keeps its own input.</param>
    internal sealed record SignalSagaBody(JsonElement Payload, StartSagaBody? Start = null);

    /// <summary>An operator's action on a saga.</summary>
    /// <param name="Reason">Why. Kept in the history.</param>
    /// <param name="Input">With 'retry': the input with which the saga continues. A secret that is still '***' is kept.</param>
    /// <param name="Result">With 'mark-done': the result of the step, which later steps can read.</param>
    /// <param name="Step">With 'mark-done': the step that the saga must be at.</param>
    /// <param name="Item">With 'mark-done': the item of a loop that the saga must be at, from 0.</param>
    /// <param name="NotExecuted">With 'retry': the step where it is stuck or paused. Confirms that its calls were not executed.</param>
    /// <param name="AfterRestore">With 'retry' and 'If-Match': confirms that a saga that is stuck with 'restored' may go on.</param>
    /// <param name="NewKey">With 'notExecuted': sends the calls with new idempotency keys, after a stored error.</param>
    internal sealed record SagaActionBody(
        string? Reason = null,
        JsonElement? Input = null,
        JsonElement? Result = null,
        string? Step = null,
        int? Item = null,
        string? NotExecuted = null,
        bool? AfterRestore = null,
        bool? NewKey = null);

    /// <summary>An operator's action on several sagas.</summary>
    /// <param name="Reason">Why. Kept in their histories.</param>
    /// <param name="AfterRefusal">With 'retry': also retries sagas that wait after a refusal. That uses one of their attempts.</param>
    /// <param name="NotExecuted">With 'retry': the filter's step. Confirms that its calls with 'doubt-expired' were not executed.</param>
    internal sealed record SagasActionBody(string? Reason = null, bool? AfterRefusal = null, string? NotExecuted = null);

    /// <summary>The result of an action on several sagas.</summary>
    /// <param name="Changed">The number of sagas that have accepted the action.</param>
    /// <param name="NotChanged">
    /// The number of sagas that were skipped, or have refused it: it does not fit their status, they have changed in the meantime, or no
    /// silo has their definition.
    /// </param>
    /// <param name="NextCursor">The cursor of the next page. Left out if there is none.</param>
    /// <param name="Skipped">The sagas that need a decision of their own. Left out if there are none.</param>
    internal sealed record ChangedSagasBody(int Changed, int NotChanged, string? NextCursor, IReadOnlyList<SkippedSagaBody>? Skipped);

    /// <summary>A saga that an action on several sagas has left alone.</summary>
    /// <param name="Definition">Its definition.</param>
    /// <param name="Id">Its id.</param>
    /// <param name="Reason">'doubt-expired', 'key-taken', 'restored', 'in-doubt' or 'after-refusal'.</param>
    /// <param name="Detail">What to do.</param>
    internal sealed record SkippedSagaBody(string Definition, string Id, string Reason, string Detail);

    /// <summary>A saga.</summary>
    /// <param name="Definition">The definition that it follows.</param>
    /// <param name="Id">Its id.</param>
    /// <param name="Status">Whether it is running, and how it ended.</param>
    /// <param name="Step">The current step.</param>
    /// <param name="Direction">Whether it carries out its steps or undoes them.</param>
    /// <param name="Version">Rises when the saga makes progress, but not with retries and waits.</param>
    /// <param name="Purged">True if its data was erased.</param>
    /// <param name="Input">Its input, with '***' instead of secrets. Left out in lists without 'view=full'.</param>
    /// <param name="StartedAt">When it started.</param>
    /// <param name="UpdatedAt">When it last changed.</param>
    /// <param name="Error">Why it was undone, or why it is stuck.</param>
    /// <param name="Cause">Why it is being undone, if the error is a later one, such as that of a stuck undo.</param>
    /// <param name="Attempts">How often the current step was tried without success. Attempts in quick succession are not all counted.</param>
    /// <param name="NextAttemptAt">When the step is tried again. Left out if that is in less than 5 seconds.</param>
    /// <param name="DeadlineAt">When it compensates unless it has reached its pivot.</param>
    /// <param name="Undo">The steps that are still to be undone, in order. While the saga goes forward, those that a cancellation would undo now. Only for a single saga.</param>
    /// <param name="Result">The replies of the steps that were done so far, by name. Left out once they were undone.</param>
    /// <param name="Items">If the current step is a loop, how far it is.</param>
    /// <param name="InDoubt">True if a call without a result may have been executed. Left out once the saga has ended.</param>
    /// <param name="Calls">The calls that have no result yet. Only when the saga is described.</param>
    /// <param name="Tags">The tags that it was started with. Needs the right to read it.</param>
    /// <param name="StartedBy">The caller, subscription or schedule that started it. Needs the right to read it.</param>
    /// <param name="WaitsAfterRefusal">True if it waits to send a new request after a refusal. A retry then uses an attempt.</param>
    /// <param name="WaitsFor">What a running or compensating saga waits for. Left out while it executes a step.</param>
    /// <param name="AwaitedSignal">The signal that the current step waits for, or that would end its attempts.</param>
    /// <param name="TraceId">The id of the trace that has its steps. Left out if its start was not traced.</param>
    /// <param name="Parent">The saga whose step has started it. Needs the right to read it.</param>
    /// <param name="ChildTag">The tag that finds all its children in a list. Left out if it has started none.</param>
    /// <param name="Locks">The locks that it holds or waits for.</param>
    /// <param name="AwaitedSignals">The signals of a step that waits for the first of several.</param>
    /// <param name="Context">The context of the request that started it, such as its tenant. Needs the right to read it.</param>
    internal sealed record SagaBody(
        string Definition,
        string Id,
        SagaStatus Status,
        string? Step,
        SagaDirection Direction,
        long Version,
        bool? Purged,
        JsonElement? Input,
        DateTimeOffset StartedAt,
        DateTimeOffset UpdatedAt,
        SagaErrorBody? Error,
        SagaErrorBody? Cause,
        int? Attempts,
        DateTimeOffset? NextAttemptAt,
        DateTimeOffset? DeadlineAt,
        IReadOnlyList<string>? Undo,
        JsonElement? Result = null,
        SagaItemsBody? Items = null,
        bool? InDoubt = null,
        IReadOnlyList<SagaCallBody>? Calls = null,
        IReadOnlyList<string>? Tags = null,
        string? StartedBy = null,
        bool? WaitsAfterRefusal = null,
        SagaWaitReason? WaitsFor = null,
        string? AwaitedSignal = null,
        string? TraceId = null,
        SagaParentBody? Parent = null,
        string? ChildTag = null,
        IReadOnlyList<SagaLockBody>? Locks = null,
        IReadOnlyList<string>? AwaitedSignals = null,
        IReadOnlyDictionary<string, string>? Context = null);

    /// <summary>The step that has started a saga as its child.</summary>
    /// <param name="Definition">The parent's definition.</param>
    /// <param name="Id">The parent's id.</param>
    /// <param name="Step">The parent's step.</param>
    /// <param name="Item">If the step is a loop, the item.</param>
    internal sealed record SagaParentBody(string Definition, string Id, string Step, int? Item);

    /// <summary>A lock that a saga holds or waits for. What follows 'held' needs the right to read the saga.</summary>
    /// <param name="Step">The step that takes it.</param>
    /// <param name="Held">False while the saga waits for it.</param>
    /// <param name="Name">The lock's name.</param>
    /// <param name="FencingToken">The token of the saga's lease. Left out while it waits.</param>
    internal sealed record SagaLockBody(string Step, bool Held, string? Name = null, long? FencingToken = null);

    /// <summary>A call that has no result yet, with '***' instead of secrets. What follows 'kind' needs the right to read it.</summary>
    /// <param name="Step">The step.</param>
    /// <param name="Item">If the step is a loop, the item.</param>
    /// <param name="Undo">Whether the call undoes the step.</param>
    /// <param name="InDoubt">Whether an earlier attempt may have been executed.</param>
    /// <param name="Kind">The kind of its target, such as 'entity/stock', 'saga/refund' or 'http'.</param>
    /// <param name="Method">The method of an HTTP request.</param>
    /// <param name="Url">The address of an HTTP request.</param>
    /// <param name="IdempotencyKey">The key of an HTTP request or of a method. Also needs the right to operate the saga.</param>
    /// <param name="EntityId">The id of the entity that gets the command.</param>
    /// <param name="Command">The name of the command to an entity.</param>
    /// <param name="Fault">If the definition cannot make the call, the code of that failure.</param>
    /// <param name="TargetType">The service or the grain interface whose method is called.</param>
    /// <param name="GrainKey">The key of the grain that is called.</param>
    /// <param name="ChildId">The id of the child that the call starts. 'kind' has its definition.</param>
    internal sealed record SagaCallBody(
        string Step,
        int? Item,
        bool Undo,
        bool InDoubt,
        string Kind,
        string? Method = null,
        string? Url = null,
        string? IdempotencyKey = null,
        string? EntityId = null,
        string? Command = null,
        string? Fault = null,
        string? TargetType = null,
        string? GrainKey = null,
        string? ChildId = null);

    internal sealed record SagaErrorBody(string? Step, string Code, string Detail, int? Item = null);

    /// <summary>How far a saga is with the items of a loop. They are numbered from 0.</summary>
    /// <param name="Total">The number of items.</param>
    /// <param name="Done">How many were done, and not undone.</param>
    /// <param name="Undone">How many were undone.</param>
    /// <param name="Current">The item that has failed, or else the first one in progress. 'mark-done' applies to it.</param>
    /// <param name="Statuses">The status of each item. Only in the plan.</param>
    internal sealed record SagaItemsBody(int Total, int Done, int Undone, int? Current, IReadOnlyList<SagaStepStatus>? Statuses);

    internal sealed record SagaHistoryEntryBody(
        DateTimeOffset At, string? Step, string Op, string Outcome, int Attempt, string? Code, string? Detail, string? By, int? Item);

    /// <summary>The steps of a saga.</summary>
    /// <param name="Definition">The definition.</param>
    /// <param name="Version">Its version.</param>
    /// <param name="Hash">Changes with the steps.</param>
    /// <param name="DeadlineSeconds">How long after its start a saga must have reached its pivot.</param>
    /// <param name="Steps">The steps, in order.</param>
    /// <param name="InputSchema">The JSON schema of the input. Only in the list of definitions.</param>
    /// <param name="SignalSchemas">The JSON schemas of the signals' payloads, by name. Only in the list of definitions.</param>
    /// <param name="Warnings">What is risky about the definition, and what to do. Only when it is added.</param>
    /// <param name="ComputedDeadline">True if each saga's deadline comes from its input.</param>
    internal sealed record SagaPlanBody(
        string Definition, int Version, string Hash, double? DeadlineSeconds, IReadOnlyList<SagaStepBody> Steps,
        JsonElement? InputSchema = null, IReadOnlyDictionary<string, JsonElement>? SignalSchemas = null,
        IReadOnlyList<string>? Warnings = null, bool? ComputedDeadline = null);

    /// <summary>The number of sagas.</summary>
    /// <param name="Count">All together.</param>
    /// <param name="ByStatus">By status.</param>
    /// <param name="AsOf">Pass it to an action with the same filters. That then changes nothing that was not counted.</param>
    internal sealed record SagaCountBody(long Count, IReadOnlyDictionary<string, long> ByStatus, string AsOf);

    /// <summary>A step.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Class">Whether and when it is undone or retried.</param>
    /// <param name="Status">How far the saga is with it. Only in the plan of a saga.</param>
    /// <param name="Group">It runs at the same time as the other steps of this group.</param>
    /// <param name="When">It runs only if this condition is true.</param>
    /// <param name="Unless">It runs only if this condition is false.</param>
    /// <param name="Do">The kind of its target, such as 'entity/stock' or 'http'.</param>
    /// <param name="Undo">The kind of the target of its undo.</param>
    /// <param name="TimeoutSeconds">How long one attempt may take, or how long the saga waits.</param>
    /// <param name="Retry">How often it is tried.</param>
    /// <param name="UndoRetry">How often its undo is tried.</param>
    /// <param name="Parallelism">If the step is a loop, how many of its items run at the same time.</param>
    /// <param name="Items">How far the saga is with the items. Only in the plan of a saga that has started this loop.</param>
    /// <param name="ContinueOn">The codes of the refusals after which the saga goes on without it.</param>
    /// <param name="Until">The signal that ends its attempts.</param>
    /// <param name="Optional">True if it waits for a signal, and the saga goes on if there is none in time.</param>
    /// <param name="DurationSeconds">How long the saga was at the step, with waits and retries. Only once it has left the step.</param>
    /// <param name="Hold">The innermost step whose lock the saga holds during this one.</param>
    /// <param name="Permits">If it takes a permit of a semaphore, the number of its permits.</param>
    /// <param name="AnyOf">The signals of which it takes the first.</param>
    /// <param name="ComputedTime">True if the time of its wait comes from the saga's data. 'timeoutSeconds' is then 0.</param>
    /// <param name="Event">The type of the event that it emits.</param>
    /// <param name="FailCode">The code with which it can fail the saga.</param>
    /// <param name="LockTimeoutSeconds">If it takes a lock, how long the saga waits for it. Left out if there is no limit.</param>
    internal sealed record SagaStepBody(
        string Name,
        SagaStepClass Class,
        SagaStepStatus? Status,
        string? Group,
        string? When,
        string? Unless,
        string? Do,
        string? Undo,
        double TimeoutSeconds,
        SagaRetryBody? Retry,
        SagaRetryBody? UndoRetry,
        int? Parallelism = null,
        SagaItemsBody? Items = null,
        IReadOnlyList<string>? ContinueOn = null,
        string? Until = null,
        bool? Optional = null,
        double? DurationSeconds = null,
        string? Hold = null,
        int? Permits = null,
        IReadOnlyList<string>? AnyOf = null,
        bool? ComputedTime = null,
        string? Event = null,
        string? FailCode = null,
        double? LockTimeoutSeconds = null);

    /// <summary>How a step or its undo is retried.</summary>
    /// <param name="Attempts">The maximum number of attempts.</param>
    /// <param name="DelaySeconds">The delay after the first attempt.</param>
    /// <param name="DelayFactor">Each further delay is this many times as long.</param>
    /// <param name="DelayMaxSeconds">The longest delay.</param>
    /// <param name="RetriedCodes">The codes of refusals that are retried too.</param>
    internal sealed record SagaRetryBody(
        int Attempts,
        double DelaySeconds,
        double DelayFactor,
        double DelayMaxSeconds,
        IReadOnlyList<string> RetriedCodes);
}
