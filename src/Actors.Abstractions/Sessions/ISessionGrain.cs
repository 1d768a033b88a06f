using System.Collections.Immutable;
using Actors.Calls;
using Actors.Leases;
using Actors.Records;
using Orleans.Concurrency;

namespace Actors.Sessions;

/// <summary>One session: a lease that other leases belong to. Renewing it keeps all of them.</summary>
[Alias("Actors.Sessions.ISessionGrain")]
internal interface ISessionGrain : IRecordGrain
{
    /// <summary>Opens the session, or finds it open: open or refused. A session that has ended cannot be opened again.</summary>
    [Alias("Open")]
    Task<SessionReply> OpenAsync(OpenSession command, CancellationToken cancellationToken);

    /// <summary>Renews the session: open or refused.</summary>
    [Alias("Renew")]
    Task<SessionReply> RenewAsync(RenewSession command, CancellationToken cancellationToken);

    /// <summary>Ends the session and all its leases: done. Can be repeated.</summary>
    [Alias("End")]
    Task<SessionReply> EndAsync(EndSession command, CancellationToken cancellationToken);

    /// <summary>Returns the notes after the last one that the owner has seen, as soon as there are any: open or refused.</summary>
    [Alias("Listen"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<SessionReply> ListenAsync(ListenToSession request, CancellationToken cancellationToken);

    /// <summary>Describes the session; null if it has no record.</summary>
    [Alias("Describe")]
    Task<SessionDescription?> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>
    /// For grains: a lease is about to belong to the session: open or refused. "Open" may come from an outdated activation, which causes a delay
    /// at worst. "Ended" is returned only when it is durable.
    /// </summary>
    [Alias("Join")]
    Task<SessionReply> JoinAsync(JoinSession command, CancellationToken cancellationToken);

    /// <summary>For grains: a lease no longer belongs to the session.</summary>
    [Alias("Leave"), OneWay]
    Task LeaveAsync(LeaveSession command, CancellationToken cancellationToken);

    /// <summary>For grains: returns when the session has ended, durably, or when the wait is over: open or refused.</summary>
    [Alias("Watch"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<SessionReply> WatchAsync(WatchSession request, CancellationToken cancellationToken);

    /// <summary>
    /// For grains: leaves a note about one of the session's leases for the session's owner. The note is durable when this returns, and every
    /// renewal that is acknowledged later carries it until the owner has seen it. Refused with <see cref="ActorsErrorCode.Unavailable"/> if
    /// the maximum number of unseen notes is reached. Can be repeated.
    /// </summary>
    [Alias("Note")]
    Task<SessionReply> NoteAsync(NoteForSession command, CancellationToken cancellationToken);
}

/// <summary>Opens a session. The caller generates its id, which is the grain's key, at random and never uses it again.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sessions.OpenSession")]
public sealed record OpenSession
{
    /// <summary>A display name of the caller: 1 to 512 characters.</summary>
    [Id(0)]
    public required string Owner { get; init; }

    /// <summary>How long the session lives after its last renewal. 1 s to 24 h. Default: 15 s.</summary>
    [Id(1)]
    public TimeSpan Ttl { get; init; } = LeaseRules.TtlDefault;

    /// <summary>Other information about the caller: at most 16 entries with 2,048 characters in total.</summary>
    [Id(2)]
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;
}

/// <summary>Renews a session for its TTL.</summary>
/// <param name="SeenNote">The <see cref="SessionNote.Sequence"/> of the last note that the owner has handled. Notes up to it are deleted.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sessions.RenewSession")]
internal sealed record RenewSession([property: Id(0)] long SeenNote = 0);

/// <summary>Ends a session and all its leases.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sessions.EndSession")]
internal sealed record EndSession;

/// <summary>Adds a lease to the session. Can be repeated.</summary>
/// <param name="Subject">What the lease is for, such as the name of a lock.</param>
/// <param name="LeaseId">The id of the lease.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sessions.JoinSession")]
internal sealed record JoinSession([property: Id(0)] string Subject, [property: Id(1)] string LeaseId);

/// <summary>Removes a lease from the session.</summary>
/// <param name="Subject">What the lease is for.</param>
/// <param name="LeaseId">The id of the lease.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sessions.LeaveSession")]
internal sealed record LeaveSession([property: Id(0)] string Subject, [property: Id(1)] string LeaseId);

/// <summary>Waits for the end of a session.</summary>
/// <param name="Token">The session's <see cref="SessionReply.Open.Token"/>. If the present one differs, this session has ended.</param>
/// <param name="Wait">How long to wait, at most 5 s. Zero returns at once.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sessions.WatchSession")]
internal sealed record WatchSession([property: Id(0)] long Token, [property: Id(1)] TimeSpan Wait);

/// <summary>Waits for notes. Does not renew the session.</summary>
/// <param name="SeenNote">The last note that the owner has seen.</param>
/// <param name="Wait">How long to wait for another note, at most 5 s.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sessions.ListenToSession")]
internal sealed record ListenToSession([property: Id(0)] long SeenNote, [property: Id(1)] TimeSpan Wait);

/// <summary>Leaves a note about a lease for the session's owner.</summary>
/// <param name="Token">The session's <see cref="SessionReply.Open.Token"/>.</param>
/// <param name="Subject">What the lease is for.</param>
/// <param name="LeaseId">The id of the lease.</param>
/// <param name="Kind">What the owner is to do.</param>
/// <param name="Reason">The reason, as a text for humans.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sessions.NoteForSession")]
internal sealed record NoteForSession(
    [property: Id(0)] long Token,
    [property: Id(1)] string Subject,
    [property: Id(2)] string LeaseId,
    [property: Id(3)] SessionNoteKind Kind,
    [property: Id(4)] string Reason);
