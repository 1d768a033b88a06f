using Actors.Records;

namespace Actors.Sagas;

/// <summary>What the driver does next. The cases are closed.</summary>
internal abstract record SagaAction
{
    private SagaAction()
    {
    }

    /// <summary>Nothing: the saga has ended, is stuck, waits, or has a delay that a sweeper ends.</summary>
    public sealed record None : SagaAction
    {
        internal static None Instance { get; } = new();
    }

    /// <summary>Sends a request, together with the others of its <see cref="SagaRounds">round</see>.</summary>
    public sealed record Call(SagaAttempt Attempt) : SagaAction;

    /// <summary>Waits in memory, and then sends the open requests again.</summary>
    public sealed record Delay(TimeSpan For) : SagaAction;

    /// <summary>Ends the activation, because the saga now waits for a silo with another build.</summary>
    public sealed record AwaitBuild(CallOutcome.Failed Why) : SagaAction;
}

/// <summary>What a machine replies: the saga after its decision, and what the driver does next.</summary>
internal sealed record MachineReply(RecordImage<SagaState> Image, SagaAction Action)
{
    /// <summary>Why the caller's request was refused, or null.</summary>
    public Refusal? Refusal { get; init; }

    /// <summary>Whether the request started the saga.</summary>
    public bool Created { get; init; }

    /// <summary>Whether a start has found a saga whose context is not the caller's.</summary>
    public bool HasOtherContext { get; init; }

    /// <summary>Whether the decision has written anything.</summary>
    public bool HasWritten { get; init; }

    /// <summary>The local step that has failed within the decision, or null.</summary>
    public FailedAttempt? FailedLocalStep { get; init; }
}
