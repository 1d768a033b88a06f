namespace Actors.Sagas;

/// <summary>Names one request of a saga.</summary>
/// <param name="Step">The index of the step.</param>
/// <param name="Undo">Whether it is the undo.</param>
/// <param name="Item">The item of a loop, or null.</param>
internal readonly record struct SagaRequest(int Step, bool Undo, int? Item = null);

/// <summary>One attempt of a request: of a step, of an item of a loop, or of their undo.</summary>
/// <param name="Step">The index of the step.</param>
/// <param name="Undo">Whether it is the undo.</param>
/// <param name="Number">1 for the first attempt.</param>
/// <param name="InDoubt">Whether an earlier attempt may have been executed, or may still be under way.</param>
internal readonly record struct SagaAttempt(int Step, bool Undo, int Number, bool InDoubt)
{
    internal const string UndoSuffix = "/undo";

    /// <summary>The item of a loop. Null for other steps, and for the attempt that makes the list of a loop.</summary>
    public int? Item { get; init; }

    public SagaRequest Request => new(Step, Undo, Item);

    /// <summary>The name of the call in request ids and logs, such as "pin" or "pin[3]". No step has brackets in its name.</summary>
    public string NameOf(SagaPlanStep step) => Item is { } item ? $"{step.Name}[{item}]" : step.Name;

    /// <summary>The name of the call, with a suffix for an undo. It tells the request from the saga's others.</summary>
    public string RequestNameOf(SagaPlanStep step) => Undo ? $"{NameOf(step)}{UndoSuffix}" : NameOf(step);

    public SagaStage StageIn(SagaPlan plan) => (Step - plan.Pivot) switch
    {
        _ when Undo => SagaStage.Undo,
        < 0 => SagaStage.BeforePivot,
        0 => SagaStage.Pivot,
        _ => SagaStage.AfterPivot,
    };
}

/// <summary>Where a request is in its plan. That decides whether the saga can compensate if the request fails.</summary>
internal enum SagaStage
{
    Unknown = 0,

    /// <summary>Also every step of a saga that has no pivot.</summary>
    BeforePivot,
    Pivot,
    AfterPivot,
    Undo,
}

/// <summary>An attempt with its outcome.</summary>
internal sealed record EndedAttempt(SagaAttempt Attempt, CallOutcome Outcome)
{
    internal static List<DoneAttempt> DoneOf(IEnumerable<EndedAttempt> round) =>
    [
        .. round.Where(ended => ended.Outcome is CallOutcome.Done)
            .Select(ended => new DoneAttempt(ended.Attempt, (CallOutcome.Done)ended.Outcome)),
    ];

    internal static List<FailedAttempt> FailedOf(IEnumerable<EndedAttempt> round) =>
    [
        .. round.Where(ended => ended.Outcome is CallOutcome.Failed)
            .Select(ended => new FailedAttempt(ended.Attempt, (CallOutcome.Failed)ended.Outcome)),
    ];
}

/// <summary>An attempt that was executed.</summary>
internal sealed record DoneAttempt(SagaAttempt Attempt, CallOutcome.Done Reply);

/// <summary>An attempt that has no result.</summary>
internal sealed record FailedAttempt(SagaAttempt Attempt, CallOutcome.Failed Failure)
{
    internal SagaError ErrorIn(SagaPlan plan) => new(plan.Steps[Attempt.Step].Name, Failure.Code, Failure.Detail) { Item = Attempt.Item };
}
