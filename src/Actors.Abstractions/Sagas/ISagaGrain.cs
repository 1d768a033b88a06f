using System.Collections.Immutable;
using Actors.Calls;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>A grain that owns one saga.</summary>
[Alias("Actors.Sagas.ISagaGrain")]
internal interface ISagaGrain : IRecordGrain
{
    /// <summary>Starts the saga. Returns when the start is durable. The saga then continues automatically.</summary>
    [Alias("Start")]
    Task<SagaReply> StartAsync(StartSaga request, CancellationToken cancellationToken);

    /// <summary>Returns the saga.</summary>
    [Alias("Describe")]
    Task<SagaReply> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>Executes an operator's action. Returns when it is durable.</summary>
    [Alias("Act")]
    Task<SagaReply> ActAsync(ActOnSaga request, CancellationToken cancellationToken);

    /// <summary>Sends a signal. Returns when it is durable. A repeat with the same payload changes nothing.</summary>
    [Alias("Signal")]
    Task<SagaReply> SignalAsync(SignalSaga request, CancellationToken cancellationToken);

    /// <summary>Sends a signal, and starts the saga in the same write if it does not exist. Returns when that is durable.</summary>
    [Alias("SignalOrStart")]
    Task<SagaReply> SignalOrStartAsync(SignalSaga signal, StartSaga start, CancellationToken cancellationToken);

    /// <summary>Returns the saga when it has ended, or after <paramref name="wait"/>, at most 5 s.</summary>
    [Alias("Await"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<SagaReply> AwaitAsync(TimeSpan wait, CancellationToken cancellationToken);

    /// <summary>Returns the newest entries of the history, oldest first. Null if the saga does not exist.</summary>
    [Alias("History")]
    Task<ImmutableArray<SagaHistoryEntry>?> HistoryAsync(CancellationToken cancellationToken);

    /// <summary>Returns the steps of the saga, and how far it is with each. Null if the saga does not exist, or this build does not have its definition.</summary>
    [Alias("Plan")]
    Task<SagaPlan?> PlanAsync(CancellationToken cancellationToken);
}

/// <summary>A saga that can be observed.</summary>
[Alias("Actors.Sagas.IObservedSagaGrain")]
internal interface IObservedSagaGrain : IGrainWithStringKey
{
    /// <summary>Returns the saga when it differs from what the caller has seen, or null after the wait.</summary>
    [Alias("Observe"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<SagaReply?> ObserveAsync(ObserveRecord request, CancellationToken cancellationToken);
}

/// <summary>Starts a saga. A repeat with the same id and input finds the saga that was started.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.StartSaga")]
public sealed record StartSaga
{
    /// <summary>The input as JSON text.</summary>
    [Id(0)]
    public required string Input { get; init; }

    /// <summary>Tags to find the saga by, at most 16 with 1 to 100 characters each. A repeated start does not change them.</summary>
    [Id(1)]
    public ImmutableArray<string> Tags { get; init; } = [];

    /// <summary>
    /// Random bits that are the same in all attempts of one call. The saga keeps them, so a later attempt learns that its call has
    /// started the saga.
    /// </summary>
    [Id(2)]
    internal long? Nonce { get; init; }

    /// <summary>Whether the input is the data of an event, whose undeclared members are ignored.</summary>
    [Id(3)]
    internal bool IsEvent { get; init; }

    /// <summary>The time of the schedule's occurrence that the saga is started for, or null.</summary>
    [Id(4)]
    internal DateTimeOffset? DueAt { get; init; }
}

/// <summary>A signal for the step of a saga that waits for it, or will.</summary>
/// <param name="Name">The name of the step.</param>
/// <param name="Payload">The payload as JSON text.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SignalSaga")]
public sealed record SignalSaga([property: Id(0)] string Name, [property: Id(1)] string Payload)
{
    /// <summary>Whether the payload is the data of an event, whose undeclared members are ignored.</summary>
    [Id(2)]
    internal bool IsEvent { get; init; }

    /// <summary>Names the send of a handler, the same in all its attempts; null for other senders.</summary>
    [Id(3)]
    internal string? Send { get; init; }

    /// <summary>The id of the event that is this signal; null for other senders.</summary>
    [Id(4)]
    internal Guid? EventId { get; init; }
}

/// <summary>An action of an operator on a saga.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.ActOnSaga")]
public sealed record ActOnSaga
{
    /// <summary>The action.</summary>
    [Id(0)]
    public required SagaVerb Verb { get; init; }

    /// <summary>
    /// Identifies the request over all its attempts, 1 to 200 characters. For 90 days, a repeat of an accepted action changes
    /// nothing, and another action with its id is refused.
    /// </summary>
    [Id(1)]
    public required string RequestId { get; init; }

    /// <summary>The reason, which is kept in the saga's history. At most 500 characters.</summary>
    [Id(2)]
    public string? Reason { get; init; }

    /// <summary>The version that the saga must have; null for any version.</summary>
    [Id(3)]
    public long? IfVersion { get; init; }

    /// <summary>With <see cref="SagaVerb.Retry"/>: the input with which the saga continues, as JSON text. Null: it stays as it is.</summary>
    [Id(4)]
    public string? Input { get; init; }

    /// <summary>With <see cref="SagaVerb.MarkDone"/>: the result of the step, which later steps can read, as JSON text. Null: it has none.</summary>
    [Id(5)]
    public string? Result { get; init; }

    /// <summary>With <see cref="SagaVerb.MarkDone"/>: the step that the saga must be at. Null: any.</summary>
    [Id(6)]
    public string? Step { get; init; }

    /// <summary>With <see cref="SagaVerb.MarkDone"/>: the item of a loop that the saga must be at, from 0. Null: any.</summary>
    [Id(7)]
    public int? Item { get; init; }

    /// <summary>
    /// With <see cref="SagaVerb.Retry"/>: the step at which the saga is stuck or paused. The operator confirms that its calls in doubt
    /// were not executed, and will not be. Null: they stay in doubt.
    /// </summary>
    [Id(8)]
    public string? NotExecuted { get; init; }

    /// <summary>
    /// With <see cref="NotExecuted"/>: whether the call is sent with a new idempotency key, because its service answers the old one with
    /// a stored error. If the call was executed after all, it is then executed twice. Default: false.
    /// </summary>
    [Id(9)]
    public bool NewKey { get; init; }
}

/// <summary>The actions that an operator can take.</summary>
public enum SagaVerb
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>Undo all steps. Possible before the pivot.</summary>
    Cancel = 1,

    /// <summary>Retry the step now that the saga is stuck at, or that it would retry later.</summary>
    Retry = 2,

    /// <summary>End the saga without doing or undoing anything more.</summary>
    Terminate = 3,

    /// <summary>Do and undo nothing more until the saga is resumed. A call in progress is repeated then, as after a crash.</summary>
    Pause = 4,

    /// <summary>Continue after a pause.</summary>
    Resume = 5,

    /// <summary>
    /// Continue as if the step, or the undo, that the saga is stuck or paused at was done. Such a step is later undone like any other.
    /// In a loop, it applies to one item: <see cref="SagaItems.Current"/>.
    /// </summary>
    MarkDone = 6,

    /// <summary>
    /// Undo all steps of a saga that is stuck at its pivot, or was restored before it. The operator confirms that the steps which the saga
    /// does not know as done were not executed, and will not be.
    /// </summary>
    Compensate = 7,
}
