using System.Collections.Immutable;
using Actors.Leases;
using Actors.Records;
using Actors.Security;
using Actors.Storage;

namespace Actors.Leaders;

/// <summary>
/// The decisions of a role, as pure functions. Terms begin and are renewed only by writes to the role's record, so an activation that
/// was replaced can do neither. See README.md in this folder.
/// </summary>
internal static class LeaderMachine
{
    /// <summary>Campaigns, or renews.</summary>
    internal static LeaderOutcome<LeaderReply> Campaign(
        RecordImage<LeaderState> image, LeaderQueue queue, Campaign command, Moment now, LeaderOptions options, CalledBy by = default)
    {
        if (LeaderRules.Validate(command) is { } invalid) return Refuse(queue, invalid);
        if (command.ExpectedTerm is { } term && image.IsVoid(term)) return Refuse(queue, Restored(command.Candidate, term, image.State));
        var draft = new LeaderDraft(image, queue, now, options);
        if (draft.SeatOf(command) is { } seat && (command.ExpectedTerm ?? seat.Term) == seat.Term)
        {
            if (!by.Owns(seat.Lease.By)) return Refuse(queue, LeaseMachine.NotYours);
            if (seat.HasOverstayed(now)) return Refuse(queue, Overstayed(seat, now));
            draft.Settle();
            return Leading(draft.Renew(draft.SeatOf(command)!, command));
        }

        if (command.ExpectedTerm is { } expected) return Refuse(queue, NotLeader(command.Candidate, expected, image.State));
        if (!by.Owns(queue.Find(command.Candidate, command.Instance)?.By)) return Refuse(queue, LeaseMachine.NotYours);
        if (!draft.TryJoin(command, by.Name)) return Refuse(queue, TooMany(options.CandidatesMax));
        draft.Settle();
        return draft.SeatOf(command) is { } won ? Leading(won) : draft.Decide<LeaderReply>(Following(image, draft, now));

        LeaderOutcome<LeaderReply> Leading(LeaderSeat seat) => draft.Decide<LeaderReply>(new LeaderReply.Leading(
            seat.Term, seat.Lease.Ttl, LeaseMachine.ExpiresAt(seat.Lease, now), LeaderDescriptions.Yield(seat)));
    }

    /// <summary>Ends the candidate's term and elects the next leader in one write, or removes the candidate from the queue.</summary>
    internal static LeaderOutcome<LeaderReply> Resign(
        RecordImage<LeaderState> image, LeaderQueue queue, Resign command, Moment now, LeaderOptions options, CalledBy by = default)
    {
        if (LeaderRules.Validate(command) is { } invalid) return Refuse(queue, invalid);
        var seat = image.State?.Leaders.FirstOrDefault(seat => seat.IsOf(command.Candidate, command.Instance));
        if (!by.Owns((seat?.Lease.By) ?? queue.Find(command.Candidate, command.Instance)?.By)) return Refuse(queue, LeaseMachine.NotYours);
        if (seat is null || (command.Term ?? seat.Term) != seat.Term)
        {
            if (command.Instance is null && !queue.Contains(command.Candidate, null) && Namesake(image.State, command) is { } other) return Refuse(queue, NotYours(other));

            // A late retry for an older term: the candidate may have campaigned again since, and keeps its place.
            return Keep(
                command.Term is null or 0 ? queue.Leave(command.Candidate, command.Instance) : queue, new LeaderReply.Left(EndedTerm: null));
        }

        // The holder of a void seat can also be in the queue.
        if (command.Term is null) queue = queue.Leave(command.Candidate, command.Instance);
        var draft = new LeaderDraft(image, queue, now, options);
        draft.End(seat.Term, LeaderTermEnd.Resigned);
        draft.Settle(command.HandOffTo);
        return draft.Decide<LeaderReply>(new LeaderReply.Left(seat.Term, draft.Successor?.Leader, draft.Successor?.Term));
    }

    /// <summary>Ends a term on an operator's request, and elects the next leader in the same write.</summary>
    internal static LeaderOutcome<LeaderReply> Break(
        RecordImage<LeaderState> image, LeaderQueue queue, BreakTerm command, Moment now, LeaderOptions options)
    {
        if (LeaderRules.Validate(command) is { } invalid) return Refuse(queue, invalid);
        var draft = new LeaderDraft(image, queue, now, options);
        if (draft.Leaders.All(seat => seat.Term != command.Term))
        {
            var repeated = image.State?.Terms.Any(term => term.Term == command.Term && term.End == LeaderTermEnd.Broken) is true;
            return repeated ? Keep(queue, new LeaderReply.Left(EndedTerm: null)) : Refuse(queue, NotCurrent(command.Term, image.State));
        }

        draft.End(command.Term, LeaderTermEnd.Broken, command.Reason);
        draft.Settle();
        return draft.Decide<LeaderReply>(new LeaderReply.Left(command.Term, draft.Successor?.Leader, draft.Successor?.Term));
    }

    /// <summary>Asks a leader to yield on an operator's request.</summary>
    internal static LeaderOutcome<LeaderReply> HandOver(
        RecordImage<LeaderState> image, LeaderQueue queue, HandOver command, Moment now, LeaderOptions options)
    {
        if (LeaderRules.Validate(command) is { } invalid) return Refuse(queue, invalid);
        var draft = new LeaderDraft(image, queue, now, options);
        if (draft.Leaders.FirstOrDefault(seat => seat.Term == command.Term) is not { } seat)
        {
            // The leader may have yielded before a lost reply is requested again.
            var repeated = image.State?.Terms.Any(term => term.Term == command.Term && term.Reason == command.Reason) is true;
            return repeated ? Keep(queue, new LeaderReply.Asked()) : Refuse(queue, NotCurrent(command.Term, image.State));
        }

        if (command.Successor is { } successor && seat.Yield?.Successor != successor && queue.Live(now).Candidates.All(candidate => candidate.Id != successor))
        {
            return Refuse(queue, NotWaiting(successor));
        }

        draft.HandOver(seat, command);
        draft.Settle();
        return draft.Decide<LeaderReply>(new LeaderReply.Asked());
    }

    /// <summary>Publishes a value under a leader's term.</summary>
    internal static LeaderOutcome<LeaderReply> Proclaim(
        RecordImage<LeaderState> image, LeaderQueue queue, Proclaim command, Moment now, LeaderOptions options, CalledBy by = default)
    {
        if (LeaderRules.Validate(command) is { } invalid) return Refuse(queue, invalid);
        if (image.IsVoid(command.Term)) return Refuse(queue, Restored(command.Candidate, command.Term, image.State));
        var draft = new LeaderDraft(image, queue, now, options);
        if (draft.Leaders.FirstOrDefault(seat => seat.Term == command.Term) is not { } seat || seat.Leader != command.Candidate || seat.HasOverstayed(now))
        {
            return Refuse(queue, NotLeader(command.Candidate, command.Term, image.State));
        }

        if (!by.Owns(seat.Lease.By)) return Refuse(queue, LeaseMachine.NotYours);
        draft.Proclaim(seat, command.Value);
        draft.Settle();
        return draft.Decide<LeaderReply>(new LeaderReply.Proclaimed(seat.Term, draft.ShownRevision));
    }

    /// <summary>Replaces the policy, and applies it.</summary>
    internal static LeaderOutcome<LeaderReply> SetPolicy(
        RecordImage<LeaderState> image, LeaderQueue queue, LeaderPolicy policy, Moment now, LeaderOptions options)
    {
        if (LeaderRules.Validate(policy) is { } invalid) return Refuse(queue, invalid);
        var draft = new LeaderDraft(image, queue, now, options);
        draft.SetPolicy(policy);
        draft.Settle();
        return draft.Decide<LeaderReply>(new LeaderReply.PolicySet(draft.ShownRevision));
    }

    /// <summary>Ends the terms whose leases have expired, and elects the next candidates. Returns whether anything changed.</summary>
    internal static LeaderOutcome<bool> Expire(RecordImage<LeaderState> image, LeaderQueue queue, Moment now, LeaderOptions options)
    {
        var draft = new LeaderDraft(image, queue, now, options);
        draft.Settle();
        return draft.Decide(draft.Changes);
    }

    /// <summary>
    /// Handles the record's due time: ends expired terms, removes a role that has been idle for long, or sets the next due time.
    /// </summary>
    internal static LeaderOutcome<bool> Wake(RecordImage<LeaderState> image, LeaderQueue queue, Moment now, LeaderOptions options)
    {
        var expired = Expire(image, queue, now, options);
        if (expired.Decision.Writes || image.State is not { } state) return expired;

        // A policy is configuration, which must not expire.
        if (state.Leaders.IsEmpty && state.Policy is not null) return Later(DueChange.Never);
        if (!state.Leaders.IsEmpty) return Later(DueChange.In(options.IdleRetention));
        var idle = state.Terms is [.., var last] ? now.Utc - last.To : options.IdleRetention;
        return idle >= options.IdleRetention
            ? new LeaderOutcome<bool>(Decide.Remove<LeaderState, bool>(true), expired.Queue)
            : Later(DueChange.In(options.IdleRetention - idle));

        LeaderOutcome<bool> Later(DueChange due) => new(Decide.Write(state, false, due: due), expired.Queue);
    }

    private static LeaderReply.Following Following(RecordImage<LeaderState> image, LeaderDraft draft, Moment now)
    {
        if (draft.Leaders is [.., var newest] && !image.IsVoid(newest.Term))
        {
            return new LeaderReply.Following(newest.Term, newest.Leader, LeaseMachine.ExpiresAt(newest.Lease, now), draft.ShownRevision);
        }

        // Not a refusal: the candidate is in the queue, and clients of every release go on campaigning after this reply.
        var wait = draft.Leaders.Select(seat => LeaseMachine.Remaining(seat.Lease, now)).Append(now.HoldLeft).Max();
        return new LeaderReply.Following(draft.LastTerm, Leader: "", now.Utc + wait, draft.ShownRevision);
    }

    private static LeaderOutcome<LeaderReply> Keep(LeaderQueue queue, LeaderReply reply) => new(Decide.Keep<LeaderState, LeaderReply>(reply), queue);

    private static LeaderOutcome<LeaderReply> Refuse(LeaderQueue queue, Refusal refusal) => Keep(queue, new LeaderReply.Refused(refusal));

    private static Refusal NotLeader(string candidate, long expected, LeaderState? state)
    {
        var refusal = new Refusal(
            ActorsErrorCode.NotLeader, $"'{candidate}' no longer leads in term {expected}. Stop its work as the leader, and campaign again.");
        return refusal.With("term", state?.LastTerm ?? 0);
    }

    private static Refusal Restored(string candidate, long term, LeaderState? state) => new Refusal(
        ActorsErrorCode.NotLeader,
        $"{Recovery.Reason} That has ended term {term} of '{candidate}'. Stop its work as the leader, and campaign again.")
        .With("term", state?.LastTerm ?? 0);

    /// <summary>The leader with the same candidate id but another instance, if the resignation may mean it.</summary>
    private static LeaderSeat? Namesake(LeaderState? state, Resign command)
        => state?.Leaders.FirstOrDefault(seat => seat.Leader == command.Candidate && (command.Term ?? seat.Term) == seat.Term);

    private static Refusal NotYours(LeaderSeat seat) => new Refusal(
        ActorsErrorCode.NotLeader,
        $"Another instance of '{seat.Leader}' leads in term {seat.Term}, and only that instance can resign. An operator can end the term.")
        .With("term", seat.Term);

    private static Refusal NotCurrent(long term, LeaderState? state) => new Refusal(
        ActorsErrorCode.PreconditionFailed, $"No leader has term {term}. Read the role, and use the current term.")
        .With("term", state?.LastTerm ?? 0);

    private static Refusal NotWaiting(string candidate) => new(
        ActorsErrorCode.PreconditionFailed, $"'{candidate}' does not wait to lead. Use one of the role's candidates as the successor, or none.");

    private static Refusal Overstayed(LeaderSeat seat, Moment now)
    {
        var refusal = new Refusal(
            ActorsErrorCode.NotLeader,
            $"'{seat.Leader}' was asked to yield, and its grace period has ended. Stop its work as the leader, and resign term {seat.Term} or let it expire.");
        return refusal.With("term", seat.Term)
            .With("retryAfterSeconds", LeaseMachine.RetryAfterSeconds(seat.Lease, now));
    }

    private static Refusal TooMany(int candidatesMax) => new(
        ActorsErrorCode.TooManyCandidates, $"The role's queue is full ({candidatesMax} candidates). Try again later.")
    {
        Facts = ImmutableDictionary<string, string>.Empty.Add("retryAfterSeconds", "5"),
    };
}

/// <summary>A decision of <see cref="LeaderMachine"/>: about the stored state, and the new queue.</summary>
internal readonly record struct LeaderOutcome<TReply>(Decision<LeaderState, TReply> Decision, LeaderQueue Queue);
