using System.Collections.Immutable;
using Actors.Requests;

namespace Actors.Sessions;

/// <summary>The JSON of sessions over HTTP. It is separate from the records between silos, so that each can change by itself.</summary>
internal static class SessionBodies
{
    internal static SessionLeaseBody Of(string id, SessionReply.Open open) => new(
        id, open.Ttl.TotalSeconds, open.ExpiresAt, open.Notes.IsEmpty ? null : [.. open.Notes.Select(Of)]);

    internal static SessionBody Of(SessionDescription session) => new(
        session.SessionId,
        session.IsOpen ? SessionState.Open : SessionState.Ended,
        session.Owner,
        session.Ttl.TotalSeconds,
        session.OpenedAt,
        session.ExpiresAt,
        session.IsOpen ? Seconds.Until(session.ExpiresAt, session.At) : null,
        session.Leases,
        session.Leases is null ? null : session.Locks,
        session.Metadata,
        session.Version);

    internal static SessionNoteBody Of(SessionNote note) => new(note.Sequence, note.Subject, note.LeaseId, note.Kind, note.Reason);

    /// <summary>A new session.</summary>
    /// <param name="Owner">The owner's name, for information only.</param>
    /// <param name="TtlSeconds">The session ends unless it is renewed within this time. Default: 15.</param>
    /// <param name="Metadata">Any names and values, for information only.</param>
    internal sealed record OpenSessionBody(string Owner, double? TtlSeconds = null, ImmutableDictionary<string, string?>? Metadata = null);

    /// <summary>A renewal.</summary>
    /// <param name="SeenNote">The 'sequence' of the last note that the owner has seen. Notes up to it are deleted.</param>
    internal sealed record RenewSessionBody(long? SeenNote = null);

    /// <summary>The session is open.</summary>
    /// <param name="SessionId">Renews and ends it.</param>
    /// <param name="TtlSeconds">Its time to live.</param>
    /// <param name="ExpiresAt">When it ends unless it is renewed.</param>
    /// <param name="Notes">Notes that the owner has not seen.</param>
    internal sealed record SessionLeaseBody(string SessionId, double TtlSeconds, DateTimeOffset ExpiresAt, IReadOnlyList<SessionNoteBody>? Notes);

    /// <summary>Something that happened to a lock of the session.</summary>
    /// <param name="Sequence">The note's number. Send the last one as 'seenNote'.</param>
    /// <param name="Subject">The lock.</param>
    /// <param name="LeaseId">The lease.</param>
    /// <param name="Kind">What happened.</param>
    /// <param name="Reason">Why.</param>
    internal sealed record SessionNoteBody(long Sequence, string Subject, string LeaseId, SessionNoteKind Kind, string Reason);

    /// <summary>A session.</summary>
    /// <param name="SessionId">Its id.</param>
    /// <param name="State">Whether it is open.</param>
    /// <param name="Owner">The owner's name.</param>
    /// <param name="TtlSeconds">Its time to live.</param>
    /// <param name="OpenedAt">When it was opened.</param>
    /// <param name="ExpiresAt">When it ended, or when it ends unless it is renewed.</param>
    /// <param name="RemainingSeconds">The time until it expires. Left out in lists, and after its end.</param>
    /// <param name="Leases">The number of its leases. Left out in lists. After a failover, earlier leases are not counted.</param>
    /// <param name="Locks">The locks that the leases are for, at most 1,000. Left out in lists.</param>
    /// <param name="Metadata">What the owner gave for information.</param>
    /// <param name="Version">Rises with every change.</param>
    internal sealed record SessionBody(
        string SessionId,
        SessionState State,
        string Owner,
        double TtlSeconds,
        DateTimeOffset OpenedAt,
        DateTimeOffset ExpiresAt,
        double? RemainingSeconds,
        int? Leases,
        IReadOnlyList<string>? Locks,
        ImmutableSortedDictionary<string, string> Metadata,
        long Version);

    internal enum SessionState
    {
        Unknown = 0,
        Open = 1,
        Ended = 2,
    }
}
