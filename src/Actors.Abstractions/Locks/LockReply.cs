namespace Actors.Locks;

/// <summary>The reply of a lock: <see cref="Granted"/>, <see cref="Waiting"/>, <see cref="Done"/> or <see cref="Refused"/>.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockReply")]
internal abstract record LockReply
{
    private LockReply()
    {
    }

    /// <summary>The request holds the lock. Its lease is durable.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Locks.LockReply.Granted")]
    public sealed record Granted : LockReply
    {
        /// <summary>The id of the lease, to renew and release it.</summary>
        [Id(0)]
        public required string LeaseId { get; init; }

        /// <summary>Higher than the token of every earlier lease of this lock.</summary>
        [Id(1)]
        public required long FencingToken { get; init; }

        /// <summary>How long the lease lives. The holder counts from when it sent the request.</summary>
        [Id(2)]
        public required TimeSpan Ttl { get; init; }

        /// <summary>When the lease expires unless it is renewed, by the database's clock. For display only.</summary>
        [Id(3)]
        public required DateTimeOffset ExpiresAt { get; init; }

        /// <summary>
        /// How long this poll had waited when the lease was granted. The holder may count the TTL from when it sent the poll plus 95 % of this.
        /// </summary>
        [Id(4)]
        public TimeSpan Waited { get; init; }

        /// <summary>How the lock is held.</summary>
        [Id(5)]
        public LockMode Mode { get; init; } = LockMode.Exclusive;

        /// <summary>The revocation of the lease; null if it is not revoked.</summary>
        [Id(6)]
        public LockRevocation? Revocation { get; init; }

        /// <summary>Whether the request id was granted before: to an earlier attempt, or to another caller that uses the same id.</summary>
        [Id(7)]
        public bool Replayed { get; init; }
    }

    /// <summary>The request is in the queue. Poll again with the ticket.</summary>
    /// <param name="Ticket">The request's place in the queue.</param>
    /// <param name="Position">The position in the queue: 1 is next. 0 is unknown: the poll was cut off, and the request may have been granted.</param>
    [GenerateSerializer, Immutable, Alias("Actors.Locks.LockReply.Waiting")]
    public sealed record Waiting([property: Id(0)] LockTicket Ticket, [property: Id(1)] int Position) : LockReply;

    /// <summary>The command was carried out, durably.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Locks.LockReply.Done")]
    public sealed record Done : LockReply
    {
        /// <summary>The only instance.</summary>
        public static Done Instance { get; } = new();
    }

    /// <summary>The command was refused.</summary>
    /// <param name="Refusal">Why.</param>
    [GenerateSerializer, Immutable, Alias("Actors.Locks.LockReply.Refused")]
    public sealed record Refused([property: Id(0)] Refusal Refusal) : LockReply;
}
