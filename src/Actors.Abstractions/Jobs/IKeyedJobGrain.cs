using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>A job whose id is a key. It has an interface of its own, so that a silo without keys cannot take the key for an id.</summary>
[Alias("Actors.Jobs.IKeyedJobGrain")]
internal interface IKeyedJobGrain : IGrainWithStringKey
{
    /// <summary>Makes sure that a run of the job begins after this call. Returns when that is durable.</summary>
    [Alias("EnqueueByKey")]
    Task<KeyedJobReply> EnqueueAsync(EnqueueByKey request, CancellationToken cancellationToken);

    /// <summary>Describes the job that has this id, or the caller's tenant's job with this key. The reply has its stored id.</summary>
    [Alias("FindJob")]
    Task<SagaReply> FindAsync(CancellationToken cancellationToken);
}

/// <summary>An enqueue under a key.</summary>
/// <param name="Start">The input, the time and the tags.</param>
/// <param name="Replaces">Whether they replace those of the run that waits.</param>
/// <param name="RequestId">The same in all attempts of one enqueue.</param>
/// <param name="Retention">For how long a repeat is recognized.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.EnqueueByKey")]
internal sealed record EnqueueByKey(
    [property: Id(0)] StartSaga Start,
    [property: Id(1)] bool Replaces,
    [property: Id(2)] string RequestId,
    [property: Id(3)] TimeSpan Retention);

/// <summary>The outcome of an enqueue under a key.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.KeyedJobReply")]
internal sealed record KeyedJobReply
{
    /// <summary>Why nothing was enqueued, or null.</summary>
    [Id(0)]
    public Refusal? Refusal { get; init; }

    /// <summary>Whether the enqueue has added a run, instead of keeping or replacing one.</summary>
    [Id(1)]
    public bool IsCreated { get; init; }

    /// <summary>The job; null after a refusal, or if a repeat arrives after the job's retention.</summary>
    [Id(2)]
    public SagaDescription? Job { get; init; }
}

/// <summary>What a description has of a job with a key.</summary>
/// <param name="EnqueuedAt">When the current run was enqueued.</param>
/// <param name="NextRunAt">When the run that follows is due; null if none does.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.KeyDescription")]
internal sealed record KeyDescription([property: Id(0)] DateTimeOffset EnqueuedAt, [property: Id(1)] DateTimeOffset? NextRunAt);
