using System.Collections.Immutable;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>A request about one job.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobCommand")]
internal abstract record JobCommand
{
    /// <summary>The job's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The job's id or key.</summary>
    [Id(1)]
    public required string Id { get; init; }
}

/// <summary>Enqueues a job. Without a key, a repeat with the same id and input finds the first job.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.EnqueueJob")]
internal sealed record EnqueueJob : JobCommand
{
    /// <summary>The input as JSON text.</summary>
    [Id(0)]
    public required string Input { get; init; }

    [Id(1)]
    public ImmutableArray<string> Tags { get; init; } = [];

    /// <summary>When the job is due; null for at once.</summary>
    [Id(2)]
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>
    /// Random bits that are the same in all attempts of one call. The job keeps them, so a later attempt learns that its call has created
    /// the job. Null if the caller recognizes its job otherwise.
    /// </summary>
    [Id(3)]
    public long? Nonce { get; init; }

    /// <summary>
    /// Whether the name and the input were made from a .NET type. Its secrets are then marked, so it can be stored without its class.
    /// </summary>
    [Id(4)]
    public bool IsTyped { get; init; }

    /// <summary>The name of that type, with its assembly; null if it is not known.</summary>
    [Id(5)]
    public string? InputType { get; init; }

    /// <summary>Makes the id a key, so that a run of the job begins after this call. Null for an id.</summary>
    [Id(6)]
    public KeyRequest? Key { get; init; }
}

/// <summary>What only an enqueue under a key has.</summary>
/// <param name="Replaces">Whether its input, time and tags replace those of the run that waits.</param>
/// <param name="RequestId">The same in all attempts of one enqueue.</param>
/// <param name="Retention">For how long a repeat is recognized.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.KeyRequest")]
internal sealed record KeyRequest(
    [property: Id(0)] bool Replaces, [property: Id(1)] string RequestId, [property: Id(2)] TimeSpan Retention);

/// <summary>Describes the job that has this id, or the job of the caller's tenant with this key.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.FindJob")]
internal sealed record FindJob : JobCommand;

/// <summary>Describes what <see cref="FindJob"/> finds, when that differs from what the caller has seen.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.ObserveJob")]
internal sealed record ObserveJob : JobCommand
{
    /// <summary>The <see cref="JobDescription.Revision"/> that the caller has seen; 0 if it has seen no job.</summary>
    [Id(0)]
    public required long Seen { get; init; }
}

/// <summary>
/// Tells the job that the <see cref="WaitingGrain"/> waits for it. It is refused if the job's call of that grain times out.
/// </summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.AwaitDeadlock")]
internal sealed record AwaitDeadlock : JobCommand;

/// <summary>An operator's action on the job with a stored id.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.ActOnJob")]
internal sealed record ActOnJob : JobCommand
{
    [Id(0)]
    public required JobAction Action { get; init; }
}

/// <summary>What an operator wants of a job.</summary>
/// <param name="Verb">The action.</param>
/// <param name="RequestId">The same in all attempts. A repeat of an accepted action changes nothing.</param>
/// <param name="Reason">Why, or null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobAction")]
internal sealed record JobAction([property: Id(0)] JobVerb Verb, [property: Id(1)] string RequestId, [property: Id(2)] string? Reason)
{
    /// <summary>The version that the job must have; null for any.</summary>
    [Id(3)]
    public long? IfVersion { get; init; }

    /// <summary>The input with which a retry runs, as JSON text. Null: it stays as it is.</summary>
    [Id(4)]
    public string? Input { get; init; }

    internal Refusal? Validate()
    {
        if (Input is not null && Verb != JobVerb.Retry) return new(ActorsErrorCode.InvalidRequest, "Only 'retry' can change the input.");
        return JobRules.ValidateReason(Reason);
    }
}

/// <summary>The actions that an operator can take on a job.</summary>
internal enum JobVerb
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    Cancel = 1,

    Retry = 2,
}
