using System.Collections.Immutable;

namespace Actors.Sessions;

/// <summary>A session at one moment.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sessions.SessionDescription")]
public sealed record SessionDescription
{
    /// <summary>The session's id.</summary>
    [Id(0)]
    public required string SessionId { get; init; }

    /// <summary>Whether the session is open.</summary>
    [Id(1)]
    public required bool IsOpen { get; init; }

    /// <summary>The owner's display name.</summary>
    [Id(2)]
    public required string Owner { get; init; }

    /// <summary>How long the session lives after a renewal.</summary>
    [Id(3)]
    public required TimeSpan Ttl { get; init; }

    /// <summary>When the session was opened, by the database's clock.</summary>
    [Id(4)]
    public required DateTimeOffset OpenedAt { get; init; }

    /// <summary>When the session ended, or when it expires unless it is renewed, by the database's clock.</summary>
    [Id(5)]
    public required DateTimeOffset ExpiresAt { get; init; }

    /// <summary>The number of leases that belong to the session, as far as the present activation knows; null in lists.</summary>
    [Id(6)]
    public int? Leases { get; init; }

    /// <summary>Other information that the owner gave.</summary>
    [Id(7)]
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The version of the session's record.</summary>
    [Id(8)]
    public required long Version { get; init; }

    /// <summary>The names of the locks that the leases are for, as far as the present activation knows. At most 1,000, and empty in lists.</summary>
    [Id(9)]
    public ImmutableArray<string> Locks { get; init; } = [];

    /// <summary>
    /// When this was determined, by the database's clock; null in lists. The difference to another time does not depend on the caller's clock.
    /// </summary>
    [Id(10)]
    public DateTimeOffset? At { get; init; }
}
