using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Actors.Sagas;

/// <summary>A saga with its status.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaDescription")]
public sealed record SagaDescription
{
    /// <summary>The definition's name.</summary>
    [Id(0)]
    public required string Definition { get; init; }

    /// <summary>The saga's id, unique within its definition.</summary>
    [Id(1)]
    public required string Id { get; init; }

    /// <summary>Whether a purge has erased the saga's input, results, errors and tags.</summary>
    [Id(30)]
    public bool IsPurged { get; init; }

    /// <summary>The status.</summary>
    [Id(2)]
    public required SagaStatus Status { get; init; }

    /// <summary>The current step; null if the saga has ended. In a parallel group, the one that has failed, or else the first that is not done.</summary>
    [Id(3)]
    public string? Step { get; init; }

    /// <summary>Whether the saga does its steps or undoes them.</summary>
    [Id(4)]
    public required SagaDirection Direction { get; init; }

    /// <summary>
    /// The version. Each step, change of direction and operator action increases it. Retries, waiting and a new driver do not.
    /// </summary>
    [Id(5)]
    public required long Version { get; init; }

    /// <summary>The version of the definition that the saga was started with.</summary>
    [Id(6)]
    public required int DefinitionVersion { get; init; }

    /// <summary>The input as JSON text; empty in a summary.</summary>
    [Id(7)]
    public required string Input { get; init; }

    /// <summary>
    /// The replies of the steps that were done so far, by the steps' names, as JSON text; null if there are none, in a summary, and if the saga was
    /// compensated.
    /// </summary>
    [Id(8)]
    public string? Result { get; init; }

    /// <summary>Why the saga compensates, is stuck, waits or was terminated; null if there is no error.</summary>
    [Id(9)]
    public SagaError? Error { get; init; }

    /// <summary>When the saga was started, by the database's clock.</summary>
    [Id(10)]
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>The time of the last change, by the database's clock.</summary>
    [Id(11)]
    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>The tags that the saga was started with.</summary>
    [Id(12)]
    public ImmutableArray<string> Tags { get; init; } = [];

    /// <summary>
    /// How often the current step was tried without success, as far as it is stored: the first attempt, every fifth, those with a new
    /// code, and those that are followed by a delay of 5 s or more.
    /// </summary>
    [Id(13)]
    public int Attempts { get; init; }

    /// <summary>When the step is tried again, or the time is over for which the saga waits, by the database's clock; null if it does not wait, or only for less than 5 s.</summary>
    [Id(14)]
    public DateTimeOffset? NextAttemptAt { get; init; }

    /// <summary>Why the saga began to compensate, if <see cref="Error"/> is a later error, such as that of a stuck undo; otherwise null.</summary>
    [Id(15)]
    public SagaError? Cause { get; init; }

    /// <summary>
    /// The steps that are still to be undone, in order. While the saga goes forward, those that a cancellation would undo now. Empty in a summary, and if
    /// this build does not have the saga's definition.
    /// </summary>
    [Id(16)]
    public ImmutableArray<string> Undo { get; init; } = [];

    /// <summary>When the saga compensates unless it has reached its pivot, by the database's clock; null if no deadline applies.</summary>
    [Id(17)]
    public DateTimeOffset? DeadlineAt { get; init; }

    /// <summary>How far the saga is with the items of its current step; null if that is no loop, or has no list yet.</summary>
    [Id(18)]
    public SagaItems? Items { get; init; }

    /// <summary>Whether a call without a result may have been executed. False once the saga has ended.</summary>
    [Id(31)]
    public bool IsInDoubt { get; init; }

    /// <summary>Whether the saga waits to send a new request after a refusal. A retry then uses one of the step's attempts.</summary>
    [Id(34)]
    public bool WaitsAfterRefusal { get; init; }

    /// <summary>
    /// Who started the saga: a caller's name, or one such as "subscription/billing" or "schedule/monthly". Null if the caller has no name.
    /// </summary>
    [Id(32)]
    public string? StartedBy { get; init; }

    /// <summary>What a running or compensating saga waits for; null if it executes a step, or has another status.</summary>
    [Id(40)]
    public SagaWaitReason? WaitsFor { get; init; }

    /// <summary>The signal that the current step waits for, or that would end its attempts; null if there is none.</summary>
    [Id(41)]
    public string? AwaitedSignal { get; init; }

    /// <summary>The signals of a step that waits for the first of several; null at any other step.</summary>
    [Id(60)]
    public ImmutableArray<string>? AwaitedSignals { get; init; }

    /// <summary>The W3C id of the trace that has the saga's steps; null if its start was not traced.</summary>
    [Id(42)]
    public string? TraceId { get; init; }

    /// <summary>The saga whose step has started this one; null if it is no child.</summary>
    [Id(50)]
    public SagaParent? Parent { get; init; }

    /// <summary>The tag that all children of this saga have, so that a list finds them; null if it has started none.</summary>
    [Id(51)]
    public string? ChildTag { get; init; }

    /// <summary>The context of the request that started the saga; null if it was empty, or the saga was purged.</summary>
    [Id(70)]
    public ActorsContext? Context { get; init; }

    /// <summary>The time of the occurrence that the saga was started for; null if it was due at its start.</summary>
    [Id(71)]
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>The steps whose results are responses of services; null if the silo lacks the saga's definition.</summary>
    [Id(110)]
    internal ImmutableArray<string>? Responses { get; init; }

    /// <summary>The locks that the saga holds or waits for.</summary>
    [Id(52)]
    public ImmutableArray<SagaLock> Locks { get; init; } = [];

    /// <summary>
    /// The calls that have no result yet. Only <c>DescribeAsync</c> returns them, and only if this build has the saga's definition.
    /// </summary>
    [Id(33)]
    public ImmutableArray<SagaCall> Calls { get; init; } = [];

    /// <summary>Whether the saga has ended. It then never changes again.</summary>
    public bool IsFinal => Status is SagaStatus.Completed or SagaStatus.Compensated or SagaStatus.Terminated;
}

/// <summary>The status of a saga.</summary>
public enum SagaStatus
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>The saga does its steps.</summary>
    Running = 1,

    /// <summary>The saga waits for a build that can execute it, and then continues automatically. The error says why.</summary>
    Waiting = 2,

    /// <summary>An operator has paused the saga. It does nothing until it is resumed.</summary>
    Paused = 3,

    /// <summary>The saga undoes the steps that were or may have been done.</summary>
    Compensating = 4,

    /// <summary>The saga cannot continue automatically. An operator must decide how it continues.</summary>
    Stuck = 5,

    /// <summary>All steps were done. Final.</summary>
    Completed = 6,

    /// <summary>All steps were undone. Final.</summary>
    Compensated = 7,

    /// <summary>An operator ended the saga without undoing anything. Final.</summary>
    Terminated = 8,
}

/// <summary>What a saga waits for before it continues by itself.</summary>
public enum SagaWaitReason
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>A signal, at most until <see cref="SagaDescription.NextAttemptAt"/>.</summary>
    Signal = 1,

    /// <summary>The end of a delay, at <see cref="SagaDescription.NextAttemptAt"/>.</summary>
    Timer = 2,

    /// <summary>Another attempt of a step or an undo, because the last one had no result.</summary>
    Retry = 3,

    /// <summary>The end of a child. <see cref="SagaDescription.Calls"/> has its id.</summary>
    Child = 4,

    /// <summary>A lock. <see cref="SagaDescription.Locks"/> has its name.</summary>
    Lock = 5,
}

/// <summary>Whether a saga does its steps or undoes them.</summary>
public enum SagaDirection
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>The saga does its steps.</summary>
    Forward = 1,

    /// <summary>The saga undoes its steps.</summary>
    Backward = 2,
}

/// <summary>Why a saga compensates or cannot continue.</summary>
/// <param name="Step">The step that failed, or null.</param>
/// <param name="Code">A stable code: the target's own code, an <see cref="ActorsErrorCode"/> in kebab case, or one of
/// <see cref="SagaErrorCodes"/>.</param>
/// <param name="Detail">A message that says what happened.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaError")]
public sealed record SagaError([property: Id(0)] string? Step, [property: Id(1)] string Code, [property: Id(2)] string Detail)
{
    /// <summary>If the step is a loop, the item that failed, from 0; otherwise null.</summary>
    [Id(3), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Item { get; init; }
}

/// <summary>An entry in the history of a saga.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaHistoryEntry")]
public sealed record SagaHistoryEntry
{
    /// <summary>The time, by the database's clock.</summary>
    [Id(0)]
    public required DateTimeOffset At { get; init; }

    /// <summary>"do", "undo", "start", "signal", "deadline", "take-over", or the action of an operator, such as "cancel".</summary>
    [Id(1)]
    public required string Op { get; init; }

    /// <summary>"done", "refused", "skipped", "in-doubt", "failed", "stuck" or "accepted".</summary>
    [Id(2)]
    public required string Outcome { get; init; }

    /// <summary>The step, or null.</summary>
    [Id(3)]
    public string? Step { get; init; }

    /// <summary>The number of the attempt; 0 if there was none.</summary>
    [Id(4)]
    public int Attempt { get; init; }

    /// <summary>The error's code, or null.</summary>
    [Id(5)]
    public string? Code { get; init; }

    /// <summary>The error's message, or an operator's reason.</summary>
    [Id(6)]
    public string? Detail { get; init; }

    /// <summary>The caller who started the saga, sent the signal or took the action; null if there is none, or it has no name.</summary>
    [Id(7)]
    public string? By { get; init; }

    /// <summary>If the entry is about one item of a loop, that item, from 0; otherwise null.</summary>
    [Id(8)]
    public int? Item { get; init; }
}
