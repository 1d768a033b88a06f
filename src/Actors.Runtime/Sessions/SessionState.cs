using System.Collections.Immutable;
using Actors.Leases;
using Actors.Records;

namespace Actors.Sessions;

/// <summary>The stored state of a session. Its leases are stored with the locks that they are for.</summary>
internal sealed record SessionState
{
    // The status changes only when a session opens and ends, so renewals do not update an index.
    internal static RecordType<SessionState> Type { get; } = new()
    {
        Facets = session => new(session.EndedAt is null ? SessionServices.OpenStatus : "ended", []),
        FindBreach = FindBreach,
    };

    /// <summary>The lease's id is the session's id. Its token distinguishes the session from earlier ones with the same id.</summary>
    public required Lease Lease { get; init; }

    /// <summary>When the session ended, by the database's clock; null while it is open. Once set, it never changes.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The number of the last note.</summary>
    public long LastNote { get; init; }

    /// <summary>The notes that the owner has not confirmed yet, oldest first.</summary>
    public ImmutableArray<SessionNote> Notes { get; init; } = [];

    private static string? FindBreach(Transition<SessionState> change)
    {
        if (change is not { Before.State: { } before, After.State: { } next }) return null;
        if (before.EndedAt is not null && next.EndedAt is null) return "a session that has ended is open again";
        return LeaseInvariants.Of(change, before.Lease.Token, next.Lease.Token).OfKept(before.Lease, next.Lease);
    }
}
