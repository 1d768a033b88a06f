using System.Collections.Immutable;
using Actors.Leases;
using Actors.Records;
using Actors.Security;
using Actors.Storage;

namespace Actors.Sessions;

/// <summary>
/// The decisions of a session, as pure functions. Only writes to its record renew or end it, and an end is final. See README.md in this folder.
/// </summary>
internal static class SessionMachine
{
    /// <summary>Opens the session, or renews it if this is a repeat.</summary>
    internal static Decision<SessionState, SessionReply> Open(
        RecordImage<SessionState> image, string id, OpenSession command, SessionOptions options, Moment now, CalledBy by = default)
    {
        if (SessionRules.Validate(command) is { } invalid) return Keep(invalid);
        if (image.Exists)
        {
            return WhileUsable(
                image, options, now, state => by.Owns(state.Lease.By) ? Repeat(state, command, now) : Keep(LeaseMachine.NotYours));
        }

        var lease = new Lease
        {
            Id = id,
            Owner = command.Owner,
            Token = image.TokenAfter(image.Version),
            By = by.Name,
            Ttl = command.Ttl,
            AcquiredAt = now.Utc,
            Metadata = command.Metadata,
            RenewedAt = now.Elapsed,
        };
        var opened = new SessionState { Lease = lease };
        var due = DueChange.In(LeaseMachine.Grace(lease.Ttl));
        return Decide.Write<SessionState, SessionReply>(opened, ToOpen(opened, seenNote: 0, now), due: due, versionMin: lease.Token);
    }

    /// <summary>Renews the session and deletes the notes that its owner has seen.</summary>
    internal static Decision<SessionState, SessionReply> Renew(
        RecordImage<SessionState> image, RenewSession command, SessionOptions options, Moment now, CalledBy by = default)
        => WhileUsable(image, options, now, state =>
        {
            if (!by.Owns(state.Lease.By)) return Keep(LeaseMachine.NotYours);
            if (ValidateSeen(command.SeenNote, state) is { } invalid) return Keep(invalid);
            var notes = state.Notes.RemoveAll(note => note.Sequence <= command.SeenNote);
            return Renewed(state with { Notes = notes }, now);
        });

    /// <summary>Ends the session. A session without a record has ended already.</summary>
    internal static Decision<SessionState, SessionReply> End(RecordImage<SessionState> image, SessionOptions options, Moment now, CalledBy by = default)
    {
        if (image.State is not { EndedAt: null } state) return Decide.Keep<SessionState, SessionReply>(SessionReply.Done.Instance);
        if (!by.Owns(state.Lease.By)) return Keep(LeaseMachine.NotYours);
        var type = LeaseMachine.HasExpired(state.Lease, now) ? SessionEvents.Expired : SessionEvents.Ended;
        return EndWith(state, type, SessionReply.Done.Instance, options, now);
    }

    /// <summary>Checks whether the session is open and has this token.</summary>
    internal static Decision<SessionState, SessionReply> Watch(
        RecordImage<SessionState> image, WatchSession request, SessionOptions options, Moment now)
        => WhileOpen(image, request.Token, options, now, state => Keep(state, now));

    /// <summary>Returns the notes after the last one that the owner has seen.</summary>
    internal static Decision<SessionState, SessionReply> Listen(
        RecordImage<SessionState> image, ListenToSession request, SessionOptions options, Moment now, CalledBy by = default)
        => WhileUsable(image, options, now, state => !by.Owns(state.Lease.By) ? Keep(LeaseMachine.NotYours)
            : ValidateSeen(request.SeenNote, state) is { } invalid ? Keep(invalid)
            : Decide.Keep<SessionState, SessionReply>(ToOpen(state, request.SeenNote, now)));

    /// <summary>Checks whether a lease may join the session. The right to operate the lock does not count here.</summary>
    internal static Decision<SessionState, SessionReply> Join(
        RecordImage<SessionState> image, bool fits, SessionOptions options, Moment now, string? by = null)
        => WhileUsable(image, options, now, state =>
        {
            if (!new CalledBy(by).Owns(state.Lease.By)) return Keep(LeaseMachine.NotYours);
            return fits ? Keep(state, now) : Keep(TooMany(options.LeasesMax));
        });

    /// <summary>Adds a note. A repeated note for the same lease is ignored, except a question: a later one needs an answer of its own.</summary>
    internal static Decision<SessionState, SessionReply> Note(
        RecordImage<SessionState> image, NoteForSession command, SessionOptions options, Moment now)
        => WhileOpen(image, command.Token, options, now, state =>
        {
            var known = state.Notes.FirstOrDefault(note
                => note.Subject == command.Subject && note.LeaseId == command.LeaseId && note.Kind == command.Kind);
            if (known is { Kind: not SessionNoteKind.Confirm }) return Keep(state, now);
            var notes = known is null ? state.Notes : state.Notes.Remove(known);
            if (notes.Length >= options.NotesMax) return Keep(Unseen(options.NotesMax));
            var note = new SessionNote(state.LastNote + 1, command.Subject, command.LeaseId, command.Kind, command.Reason);
            var next = state with { LastNote = note.Sequence, Notes = notes.Add(note) };
            return Decide.Write<SessionState, SessionReply>(next, ToOpen(next, seenNote: 0, now));
        });

    /// <summary>Ends a session that was not renewed within its TTL.</summary>
    internal static Decision<SessionState, SessionReply> Expire(RecordImage<SessionState> image, SessionOptions options, Moment now)
        => WhileOpen(image, token: null, options, now, state => Keep(state, now));

    /// <summary>The record is due: ends an expired session, removes one that ended long ago, or sets the next due time.</summary>
    internal static Decision<SessionState, SessionReply> Wake(RecordImage<SessionState> image, SessionOptions options, Moment now)
    {
        if (image.State is not { EndedAt: { } endedAt } ended)
        {
            return WhileOpen(image, token: null, options, now, state
                => Decide.Write<SessionState, SessionReply>(state, ToOpen(state, seenNote: 0, now), due: DueChange.In(LeaseMachine.Remaining(state.Lease, now))));
        }

        var kept = now.Utc - endedAt;
        return kept >= options.EndedRetention
            ? Decide.Remove<SessionState, SessionReply>(SessionReply.Done.Instance)
            : Decide.Write<SessionState, SessionReply>(ended, SessionReply.Done.Instance, due: DueChange.In(options.EndedRetention - kept));
    }

    /// <summary>Every command starts with this: if the session has expired, its end is written before any reply tells of it.</summary>
    private static Decision<SessionState, SessionReply> WhileOpen(
        RecordImage<SessionState> image,
        long? token,
        SessionOptions options,
        Moment now,
        Func<SessionState, Decision<SessionState, SessionReply>> decide)
    {
        if (image.State is not { EndedAt: null } state) return Keep(Ended());
        if (LeaseMachine.HasExpired(state.Lease, now))
        {
            return EndWith(state, SessionEvents.Expired, new SessionReply.Refused(Ended()), options, now);
        }

        return token is { } expected && expected != state.Lease.Token ? Keep(Ended()) : decide(state);
    }

    /// <summary>
    /// For the owner's commands. To its owner a void session has ended. To locks it is open until it expires, because
    /// the owner may not know yet.
    /// </summary>
    private static Decision<SessionState, SessionReply> WhileUsable(
        RecordImage<SessionState> image,
        SessionOptions options,
        Moment now,
        Func<SessionState, Decision<SessionState, SessionReply>> decide)
    {
        if (image.State is null && image.Epoch > 0) return Keep(UnknownOrLost());
        return WhileOpen(image, token: null, options, now, state => image.IsVoid(state.Lease.Token) ? Keep(Restored()) : decide(state));
    }

    // The owner may not have received the first reply, and counts from when it sent this repeat. So the repeat must renew the session.
    private static Decision<SessionState, SessionReply> Repeat(SessionState state, OpenSession command, Moment now)
    {
        var lease = state.Lease;
        var same = lease.Owner == command.Owner && lease.Ttl == command.Ttl && lease.Metadata.SequenceEqual(command.Metadata);
        return same ? Renewed(state, now) : Keep(new Refusal(
            ActorsErrorCode.RequestIdReused, "The session id was already used with another owner, TTL or metadata. Use a new id for a new session."));
    }

    private static Decision<SessionState, SessionReply> Renewed(SessionState state, Moment now)
    {
        var next = state with { Lease = LeaseMachine.Renew(state.Lease, state.Lease.Ttl, now) };
        return Decide.Write<SessionState, SessionReply>(next, ToOpen(next, seenNote: 0, now));
    }

    private static Decision<SessionState, SessionReply> EndWith(
        SessionState state, string type, SessionReply reply, SessionOptions options, Moment now)
    {
        ImmutableArray<RecordEvent> events = [new RecordEvent(type, new SessionEventData(state.Lease.Owner, state.Lease.Token), IsDue: type == SessionEvents.Expired)];
        return Decide.Write(state with { EndedAt = now.Utc, Notes = [] }, reply, events, DueChange.In(options.EndedRetention));
    }

    private static SessionReply.Open ToOpen(SessionState state, long seenNote, Moment now) => new SessionReply.Open
    {
        Token = state.Lease.Token,
        Ttl = state.Lease.Ttl,
        ExpiresAt = LeaseMachine.ExpiresAt(state.Lease, now),
        Notes = state.Notes.RemoveAll(note => note.Sequence <= seenNote),
    };

    private static Decision<SessionState, SessionReply> Keep(SessionState state, Moment now)
        => Decide.Keep<SessionState, SessionReply>(ToOpen(state, seenNote: 0, now));

    private static Decision<SessionState, SessionReply> Keep(Refusal refusal)
        => Decide.Keep<SessionState, SessionReply>(new SessionReply.Refused(refusal));

    private static Refusal? ValidateSeen(long seen, SessionState state) => seen >= 0 && seen <= state.LastNote
        ? null
        : new Refusal(ActorsErrorCode.InvalidRequest, $"There is no note {seen}. The last note is {state.LastNote}.");

    private static Refusal Ended() => new(
        ActorsErrorCode.SessionEnded, "The session has ended, and so have all its leases. Stop the work that they protect, then open a session with a new id.");

    private static Refusal Restored() => new(
        ActorsErrorCode.SessionEnded,
        $"{Recovery.Reason} That has ended the session and all its leases. "
        + "Stop the work that they protect, then open a session with a new id.");

    private static Refusal UnknownOrLost() => new(
        ActorsErrorCode.SessionEnded,
        "There is no session with this id. It ended long ago, or when the store was restored from a backup. "
        + "Stop the work that its leases protect, then open a session with a new id.");

    private static Refusal TooMany(int leasesMax) => new Refusal(
        ActorsErrorCode.TooManyLocks, $"The session has the maximum number of leases ({leasesMax}). Release some of them, or use another session.")
        .With("retryAfterSeconds", "5");

    private static Refusal Unseen(int notesMax) => new(
        ActorsErrorCode.Unavailable, $"The session has the maximum number of unseen notes ({notesMax}). Try again later.");

}
