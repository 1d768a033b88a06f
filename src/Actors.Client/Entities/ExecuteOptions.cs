using Actors.Commands;

namespace Actors.Entities;

/// <summary>Options of one command.</summary>
public sealed record ExecuteOptions
{
    /// <summary>
    /// Identifies the request, 1 to 512 characters. The command is executed at most once, and a repeat gets the stored reply, also after a
    /// restart of the caller, and also if the command has changed nothing. Default: null, a new id for each call, which covers the retries
    /// within the call. A command that changes nothing then writes nothing.
    /// </summary>
    public string? RequestId { get; init; }

    /// <summary>
    /// Whether to send no request id. This saves a receipt in the store, but if the outcome is unknown the call fails and is not retried.
    /// Default: false.
    /// </summary>
    public bool AtMostOnce { get; init; }

    /// <summary>The version that the entity must have; 0 if it must not exist. Default: null, any version.</summary>
    public long? IfVersion { get; init; }

    /// <summary>Whether the entity must already exist, in any version. Default: false.</summary>
    public bool IfExists { get; init; }

    /// <summary>
    /// The fencing token of the caller, such as that of a lock. The entity refuses it as <see cref="ActorsErrorCode.StaleFencingToken"/> if
    /// it has already received a higher token of the same name. Default: null, no check.
    /// </summary>
    /// <remarks>
    /// An entity keeps the tokens of up to 8 names, and for 7 days after its deletion. It also keeps the token of a command that only
    /// reads, or that its handler refuses. An earlier holder can still write until the entity has seen the new token.
    /// </remarks>
    public Fence? Fence { get; init; }
}
