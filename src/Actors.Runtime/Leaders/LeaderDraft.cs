using System.Collections.Immutable;
using Actors.Leases;
using Actors.Records;
using Actors.Storage;

namespace Actors.Leaders;

/// <summary>Collects the changes that one command makes to a role and its queue.</summary>
internal sealed class LeaderDraft
{
    private readonly RecordImage<LeaderState> _image;
    private readonly Moment _now;
    private readonly LeaderOptions _options;
    private readonly List<RecordEvent> _events = [];
    private LeaderState _state;
    private LeaderQueue _queue;
    private long _issuedTerm;
    private bool _visible;
    private string? _successor;
    private DueChange _due;

    /// <summary>Starts by removing silent candidates and ending the terms whose leases have expired.</summary>
    internal LeaderDraft(RecordImage<LeaderState> image, LeaderQueue queue, Moment now, LeaderOptions options)
    {
        _image = image;
        _now = now;
        _options = options;
        _queue = queue.Live(now);
        _state = image.State ?? LeaderState.New(image.Version);
        foreach (var seat in _state.Leaders.Where(seat => LeaseMachine.HasExpired(seat.Lease, now)))
        {
            End(seat.Term, LeaderTermEnd.Expired, image.IsVoid(seat.Term) ? Recovery.Reason : null);
        }
    }

    /// <summary>Whether anything must be written.</summary>
    internal bool Changes => !ReferenceEquals(_state, _image.State) && (_image.Exists || _visible);

    /// <summary>The first leader that this command elected.</summary>
    internal LeaderSeat? Successor { get; private set; }

    internal ImmutableArray<LeaderSeat> Leaders => _state.Leaders;

    /// <summary>The role's version for observers after the write.</summary>
    internal long Revision => _visible ? _image.VersionAfter(_issuedTerm) : _state.Revision;

    /// <summary>The same for a reply. See <see cref="LeaderDescriptions.VersionOf"/>.</summary>
    internal long ShownRevision => _visible ? Revision : LeaderDescriptions.VersionOf(_image);

    internal long LastTerm => _state.LastTerm;

    private LeaderPolicy Rules => _state.Rules;

    private int FreeSeats => Math.Max(0, Rules.Seats - _state.Leaders.Length);

    /// <summary>The seat in which a candidate leads. It does not lead in a void one.</summary>
    internal LeaderSeat? SeatOf(Campaign command)
        => _state.Leaders.FirstOrDefault(seat => seat.IsOf(command.Candidate, command.Instance) && !_image.IsVoid(seat.Term));

    /// <summary>Adds a candidate to the queue, or renews its place. Returns false if the queue is full and the candidate is new.</summary>
    internal bool TryJoin(Campaign command, string? by)
    {
        var mustWait = FreeSeats == 0 || _now.IsOnHold;
        var isFull = _queue.Candidates.Count >= _options.CandidatesMax;
        if (mustWait && isFull && !_queue.Contains(command.Candidate, command.Instance)) return false;
        _queue = _queue.Join(command, _now, by);
        return true;
    }

    /// <summary>Renews a term. If the leader must yield, this reply says so, and its grace period starts now.</summary>
    internal LeaderSeat Renew(LeaderSeat seat, Campaign command)
    {
        var told = seat.Yield is { Until: null };
        var renewed = seat with
        {
            Lease = LeaseMachine.Renew(seat.Lease, command.Ttl, _now) with { Metadata = command.Metadata ?? seat.Lease.Metadata },
            Value = command.Value ?? seat.Value,
            Priority = command.Priority,
            Labels = command.Labels ?? seat.Labels,
            Yield = told ? seat.Yield! with { Until = _now.Utc + seat.Yield.Grace, ToldAt = _now.Elapsed } : seat.Yield,
        };
        _visible |= told || renewed.Value != seat.Value || renewed.Priority != seat.Priority
            || !renewed.Lease.Metadata.SequenceEqual(seat.Lease.Metadata) || !renewed.Labels.SequenceEqual(seat.Labels);
        Replace(renewed);
        return renewed;
    }

    internal void Proclaim(LeaderSeat seat, string? value)
    {
        if (seat.Value == value) return;
        _visible = true;
        Replace(seat with { Value = value });
    }

    internal void SetPolicy(LeaderPolicy policy)
    {
        if (policy == Rules) return;
        _state = _state with { Policy = policy == LeaderPolicy.Default ? null : policy };
        _state = _state with { Vacated = [.. _state.Vacated.TakeLast(FreeSeats)] };
        _visible = true;
        _events.Add(new RecordEvent(LeaderEvents.PolicySet, policy));
        _due = DueChange.In(_options.IdleRetention);
    }

    /// <summary>Ends a term, unless it has already ended.</summary>
    internal void End(long term, LeaderTermEnd how, string? reason = null)
    {
        if (_state.Leaders.FirstOrDefault(seat => seat.Term == term) is not { } seat) return;
        reason ??= seat.Yield?.Detail;
        _successor ??= seat.Yield?.Successor;
        var ended = new EndedTerm(term, seat.Leader, seat.Lease.AcquiredAt, _now.Utc, how, seat.GapMs, reason);
        _state = _state with
        {
            Leaders = _state.Leaders.Remove(seat),
            Terms = [.. _state.Terms.TakeLast(LeaderState.EndedTermsMax - 1), ended],
        };
        _state = _state with { Vacated = [.. _state.Vacated.Append(_now.Utc).TakeLast(FreeSeats)] };
        AddEvent(LeaderEvents.Of(how), new LeaderEventData(seat.Leader, seat.Term, reason));
        _due = DueChange.In(_options.IdleRetention);
    }

    /// <summary>Asks a leader to yield for an operator. If it was asked before, its grace period does not start again.</summary>
    internal void HandOver(LeaderSeat seat, HandOver command)
    {
        var yield = (seat.Yield ?? new YieldRequest { Reason = LeaderYieldReason.HandOver, Grace = Rules.YieldGrace }) with
        {
            Reason = LeaderYieldReason.HandOver,
            Detail = command.Reason,
            Successor = command.Successor,
        };
        if (yield == seat.Yield) return;
        Replace(seat with { Yield = yield });
        AddEvent(LeaderEvents.HandOverRequested, new LeaderEventData(seat.Leader, seat.Term, command.Reason));
    }

    /// <summary>
    /// Elects leaders for the free seats: first the candidate that an operator has chosen, then <paramref name="handOffTo"/>, if they wait.
    /// Asks leaders to yield if the policy wants others. Every decision ends with this, so that no election is missed.
    /// </summary>
    internal void Settle(string? handOffTo = null)
    {
        if (_now.IsOnHold) return;
        var next = FreeSeats > 0
            ? Electable().OrderBy(one => one.Id != _successor).ThenBy(one => one.Id != handOffTo).Take(FreeSeats).ToList()
            : [];
        foreach (var candidate in next) Elect(candidate);
        AskToYield();
    }

    internal LeaderOutcome<TReply> Decide<TReply>(TReply reply)
    {
        if (!Changes) return new LeaderOutcome<TReply>(Records.Decide.Keep<LeaderState, TReply>(reply), _queue);
        var next = _state with { Revision = Revision };
        return new LeaderOutcome<TReply>(Records.Decide.Write(next, reply, [.. _events], _due, _issuedTerm), _queue);
    }

    /// <summary>The candidates in order, without those that wait for the end of their own void terms.</summary>
    private IEnumerable<QueuedCandidate> Electable()
        => _queue.InOrder(Rules).Where(candidate => !_state.Leaders.Any(seat => seat.IsOf(candidate.Id, candidate.Instance)));

    private void Elect(QueuedCandidate candidate)
    {
        var seat = new LeaderSeat
        {
            Lease = new Lease
            {
                Id = candidate.Id,
                Owner = candidate.Id,
                Token = _image.TokenAfter(_state.LastTerm),
                Ttl = candidate.Ttl,
                AcquiredAt = _now.Utc,
                By = candidate.By,
                Metadata = candidate.Metadata,
                RenewedAt = _now.Elapsed,
            },
            Instance = candidate.Instance,
            Value = candidate.Value,
            Priority = candidate.Priority,
            Labels = candidate.Labels,
            GapMs = _state.Vacated is [var since, ..] ? Math.Max(0, (long)(_now.Utc - since).TotalMilliseconds) : null,
        };
        _state = _state with
        {
            LastTerm = seat.Term,
            Leaders = _state.Leaders.Add(seat),
            Vacated = _state.Vacated.IsEmpty ? [] : _state.Vacated.RemoveAt(0),
        };
        _queue = _queue.Leave(candidate.Id, candidate.Instance);
        _issuedTerm = seat.Term;
        _due = DueChange.In(_options.IdleRetention);
        Successor ??= seat;
        AddEvent(LeaderEvents.Elected, new LeaderEventData(seat.Leader, seat.Term));
    }

    /// <summary>
    /// Asks leaders to yield: the newest ones if there are more than seats, and with preemption the worst ones if better candidates
    /// wait.
    /// </summary>
    private void AskToYield()
    {
        var surplus = Math.Max(0, _state.Leaders.Length - Rules.Seats);
        var asked = _state.Leaders.Count(seat => seat.Yield is not null);
        foreach (var seat in _state.Leaders.Where(seat => seat.Yield is null).Reverse().Take(surplus - asked).ToList())
        {
            Ask(seat, LeaderYieldReason.SeatsLowered);
            asked++;
        }

        if (!Rules.Preemption || Worst() is null) return;

        // The first candidates get the seats for which a leader was asked already.
        foreach (var candidate in Electable().Skip(asked - surplus))
        {
            if (Worst() is not { } worst || LeaderRank.Of(Rules, candidate).CompareTo(LeaderRank.Of(Rules, worst)) >= 0) return;
            Ask(worst, LeaderYieldReason.Preempted);
        }
    }

    /// <summary>The leader to replace first, among those past the minimum tenure. Among equals the newest.</summary>
    private LeaderSeat? Worst() => _state.Leaders
        .Where(seat => seat.Yield is null && _now.Utc - seat.Lease.AcquiredAt >= Rules.MinTenure)
        .OrderByDescending(seat => LeaderRank.Of(Rules, seat)).ThenByDescending(seat => seat.Term)
        .FirstOrDefault();

    private void Ask(LeaderSeat seat, LeaderYieldReason reason)
    {
        Replace(seat with { Yield = new YieldRequest { Reason = reason, Grace = Rules.YieldGrace } });
        AddEvent(LeaderEvents.YieldRequested, new LeaderEventData(seat.Leader, seat.Term, WireNames.Of(reason)));
    }

    private void Replace(LeaderSeat seat)
    {
        var place = _state.Leaders.Select(one => one.Term).ToList().IndexOf(seat.Term);
        _state = _state with { Leaders = _state.Leaders.SetItem(place, seat) };
    }

    private void AddEvent(string type, LeaderEventData data)
    {
        _visible = true;
        _events.Add(new RecordEvent(type, data, IsDue: type == LeaderEvents.Expired));
    }
}
