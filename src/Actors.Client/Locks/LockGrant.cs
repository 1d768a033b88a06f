namespace Actors.Locks;

/// <summary>A lease as its holder knows it, for callers that renew it themselves instead of using a <see cref="LockHandle"/>.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockGrant")]
public sealed record LockGrant
{
    /// <summary>The id of the lease, to renew and release it.</summary>
    [Id(0)]
    public required string LeaseId { get; init; }

    /// <summary>Higher than the token of every earlier lease of this lock.</summary>
    [Id(1)]
    public required long FencingToken { get; init; }

    /// <summary>How long the lease lives after a renewal.</summary>
    [Id(2)]
    public required TimeSpan Ttl { get; init; }

    /// <summary>When the lease expires unless it is renewed, by the database's clock. For display only.</summary>
    [Id(3)]
    public required DateTimeOffset ExpiresAt { get; init; }

    /// <summary>
    /// Until when the lease may be trusted: a timestamp of the client's clock, counted from when the request was sent.
    /// </summary>
    /// <remarks>It is not sent, because a timestamp means nothing in another process.</remarks>
    [field: NonSerialized]
    internal long Deadline { get; init; }

    /// <summary>How the lock is held.</summary>
    [Id(4)]
    public LockMode Mode { get; init; } = LockMode.Exclusive;

    /// <summary>The revocation of the lease; null if it is not revoked.</summary>
    [Id(5)]
    public LockRevocation? Revocation { get; init; }

    /// <summary>
    /// Whether the request id was granted before: to an earlier attempt whose answer was lost, or to another caller with the same id. In the
    /// second case both callers believe that they hold the lock, so request ids must be unique.
    /// </summary>
    [Id(6)]
    public bool Replayed { get; init; }
}
