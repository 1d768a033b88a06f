namespace Actors.Sagas;

/// <summary>The reply of a saga: <see cref="Done"/> or <see cref="Refused"/>.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaReply")]
internal abstract record SagaReply
{
    private SagaReply()
    {
    }

    /// <summary>The request was executed, and its change is durable.</summary>
    /// <param name="Saga">The saga after the request.</param>
    /// <param name="Created">Whether this request started the saga.</param>
    [GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaReply.Done")]
    public sealed record Done([property: Id(0)] SagaDescription Saga, [property: Id(1)] bool Created = false) : SagaReply
    {
        /// <summary>Whether a start has found a saga whose context is not the caller's. Null for other requests.</summary>
        [Id(2)]
        internal bool? HasOtherContext { get; init; }

        /// <summary>Why a wait has ended early: a step's call of the <see cref="WaitingGrain"/> has timed out. Otherwise null.</summary>
        [Id(3)]
        internal Refusal? Deadlock { get; init; }
    }

    /// <summary>The request was refused. Nothing was changed.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaReply.Refused")]
    public sealed record Refused([property: Id(0)] Refusal Refusal) : SagaReply;
}
