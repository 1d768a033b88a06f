namespace Actors.Sagas;

/// <summary>Something that can make a saga stuck. The transition table decides whether it does. The cases are closed.</summary>
internal abstract record SagaIncident
{
    private SagaIncident()
    {
    }

    /// <summary>The table has answered a failed attempt with a move that waits for an operator.</summary>
    /// <param name="IsRestored">Whether that move is for a saga that would compensate if it had not been restored.</param>
    /// <param name="Error">The attempt's error.</param>
    public sealed record GaveUp(bool IsRestored, SagaError Error) : SagaIncident;

    /// <summary>An activation has taken the saga over.</summary>
    /// <param name="TakeOversMax">How many processes may end during one step.</param>
    public sealed record TakenOver(int TakeOversMax) : SagaIncident;

    /// <summary>An operator has broken a lock that the saga holds.</summary>
    public sealed record LockBroken(string Lock) : SagaIncident;

    /// <summary>A step or an item was done, but its result exceeds the limit of the saga's data.</summary>
    public sealed record ResultTooLarge(string Step, int? Item) : SagaIncident;

    /// <summary>The store has refused the write with a step's outcome, because the row would be too large.</summary>
    /// <param name="Step">The step.</param>
    /// <param name="Reason">The store's message.</param>
    public sealed record RowTooLarge(string Step, string Reason) : SagaIncident;

    /// <summary>The service has answered a step that the saga is about to undo with its response to another saga.</summary>
    public sealed record KeyReplayed(string Step) : SagaIncident;

    /// <summary>The saga is a child, and has refused its parent's cancellation because it was restored.</summary>
    public sealed record CancellationRefused : SagaIncident
    {
        internal static CancellationRefused Instance { get; } = new();
    }

    /// <summary>The saga is about to send its open requests.</summary>
    public sealed record RoundOpened : SagaIncident
    {
        internal static RoundOpened Instance { get; } = new();
    }

    /// <summary>The saga's cursor is at a step, which it is about to call, wait at or skip.</summary>
    public sealed record StepReached : SagaIncident
    {
        internal static StepReached Instance { get; } = new();
    }

    /// <summary>The saga is about to compensate because of its deadline.</summary>
    public sealed record DeadlinePassed : SagaIncident
    {
        internal static DeadlinePassed Instance { get; } = new();
    }
}
