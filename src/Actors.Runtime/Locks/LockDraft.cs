using System.Collections.Immutable;
using System.Globalization;
using Actors.Leases;
using Actors.Records;
using Actors.Security;
using Actors.Storage;

namespace Actors.Locks;

/// <summary>A decision in progress: the state as the steps of one command change it.</summary>
internal sealed class LockDraft
{
    private readonly RecordImage<LockState> _image;
    private readonly LockContext _turn;
    private ImmutableArray<LockReply.Granted> _granted = [];
    private ImmutableArray<EndedLease> _ended = [];
    private ImmutableArray<RecordEvent> _events = [];
    private ClaimHead? _offered;
    private long _issuedToken;

    /// <summary>Starts with the changes that are due whatever the command is: ends the leases that were released early or have expired.</summary>
    internal LockDraft(RecordImage<LockState> image, LockContext turn, LockOptions options, Moment now)
    {
        _image = image;
        Now = now;
        _turn = turn;
        Options = options;
        State = image.State ?? new LockState { LastToken = image.Version };
        foreach (var lease in State.Holders)
        {
            if (turn.Released?.Contains(lease.Id) == true) End(lease, LockEnd.Released, reason: null);
            else if (IsVoid(lease)) Retire(lease);
            else if (LockTimes.HasEnded(lease, now)) End(lease, LockTimes.IsGraceOver(lease, now) ? LockEnd.Revoked : LockEnd.Expired, lease.Revocation?.Reason);
            else if (LockTimes.ExceedsMaxHold(lease, now)) Overhold(lease);
        }
    }

    internal LockState State { get; private set; }

    internal Moment Now { get; }

    internal LockOptions Options { get; }

    internal bool IsStored => _image.Exists;

    /// <inheritdoc cref="LockContext.By"/>
    internal CalledBy By => _turn.By;

    /// <inheritdoc cref="LockContext.Waiting"/>
    internal int Waiting => _turn.Waiting;

    private bool Changed => !ReferenceEquals(State, _image.State) && (_image.Exists || IsWorthStoring);

    private bool IsWorthStoring => !State.Holders.IsEmpty || State.Permits is not null || State.Queue is not null;

    private ClaimHead Claims
    {
        get
        {
            // Without the mark, no claim has a row. Only the one that this decision was offered can take a turn.
            if (State.Queue is null) return _offered ?? ClaimHead.Empty;
            return _turn.Claims ?? ClaimHead.Unread;
        }
    }

    /// <summary>Whether a lease was granted before the store was restored.</summary>
    internal bool IsVoid(LockLease lease) => _image.IsVoid(lease.Token);

    /// <summary>The refusal for a lease that the lock does not have.</summary>
    internal LockReply.Refused EndedRefusal(string leaseId)
    {
        if (FindEnded(leaseId) is { } past) return LockRefusals.LeaseEnded(past.How, past.Reason);
        return _image.Epoch > 0 ? LockRefusals.UnknownOrLost : LockRefusals.LeaseEnded(how: null);
    }

    internal LockLease? FindLease(string leaseId)
    {
        foreach (var lease in State.Holders)
        {
            if (lease.Id == leaseId) return lease;
        }

        return null;
    }

    internal LockLease? FindLease(long token)
    {
        foreach (var lease in State.Holders)
        {
            if (lease.Token == token) return lease;
        }

        return null;
    }

    internal EndedLease? FindEnded(string leaseId)
    {
        foreach (var past in State.History)
        {
            if (past.LeaseId == leaseId) return past;
        }

        return null;
    }

    internal void End(LockLease lease, LockEnd how, string? reason)
    {
        var ended = new EndedLease
        {
            LeaseId = lease.Id,
            Owner = lease.Owner,
            FencingToken = lease.Token,
            AcquiredAt = lease.AcquiredAt,
            EndedAt = Now.Utc,
            How = how,
            Mode = lease.Mode,
            Reason = reason,
            Session = lease.Session,
        };
        _ended = _ended.Add(ended);
        if (LockEvents.Of(how) is { } type) _events = _events.Add(new RecordEvent(type, ended, IsDue: how != LockEnd.Broken));
        var delays = how is LockEnd.Expired or LockEnd.SessionEnded && lease.LockDelay > TimeSpan.Zero;
        State = State with
        {
            Holders = State.Holders.Remove(lease),
            History = [ended, .. State.History.Take(LockState.HistoryMax - 1)],
            Delay = delays ? new LockDelayState(lease.Owner, lease.LockDelay) { Since = Now.Elapsed } : State.Delay,
        };
    }

    internal void Replace(LockLease lease, LockLease next) => State = State with { Holders = State.Holders.Replace(lease, next) };

    internal void SetPermits(int permits)
    {
        State = State with { Permits = permits };
        _events = _events.Add(new RecordEvent(LockEvents.PermitsSet, new LockPermitsData(permits)));
    }

    /// <summary>Lets a claim that has no row take its turn, if no other claim waits. It sizes an idle semaphore.</summary>
    internal void Offer(LockClaim claim)
    {
        if (State.Queue is not null) return;
        _offered = new ClaimHead([claim], IsComplete: true);
        var isIdle = State.Holders.IsEmpty && Waiting == 0;
        if (isIdle && claim.Permits is { } permits && permits != State.Permits) State = State with { Permits = permits };
    }

    internal void Mark(ClaimQueueMark? mark)
    {
        if (State.Queue != mark) State = State with { Queue = mark };
    }

    internal LockReply.Granted Renew(LockLease lease, TimeSpan ttl)
    {
        var renewed = LeaseMachine.Renew(lease, ttl, Now);
        Replace(lease, renewed);
        return ToGrant(renewed, TimeSpan.Zero);
    }

    /// <summary>
    /// The answer to a repeat. The sender may not have received the first answer and counts from this one, so the lease is renewed. A lease of a
    /// session is renewed by the session. A revoked lease is not renewed after its grace period.
    /// </summary>
    internal LockReply RepeatGrant(LockLease lease)
    {
        if (IsVoid(lease)) return LockRefusals.Restored;
        if (LockTimes.IsGraceOver(lease, Now)) return LockRefusals.LeaseEnded(LockEnd.Revoked, lease.Revocation!.Reason);
        return (lease.Session is null ? Renew(lease, lease.AskedTtl) : ToGrant(lease, TimeSpan.Zero)) with { Replayed = true };
    }

    /// <summary>Revokes a lease. If it is already revoked, the earlier deadline applies.</summary>
    internal void Revoke(LockLease lease, string reason, TimeSpan grace, string type, bool isDue = false)
    {
        var revocation = new LockRevocation(reason, Now.Utc, Now.Latest + grace);
        if (lease.Revocation is { } before && before.Deadline <= revocation.Deadline) return;
        Replace(lease, lease with { Revocation = revocation });
        var data = new LockRevocationData(lease.Id, lease.Owner, lease.Token, reason, revocation.Deadline);
        _events = _events.Add(new RecordEvent(type, data, IsDue: isDue));
    }

    /// <summary>Makes the lock's only lease exclusive, with a new token; null if there are other holders, or during a hold.</summary>
    internal LockReply.Granted? TryUpgrade(LockLease lease, TimeSpan polledAt)
    {
        if (State.Holders.Length > 1 || Now.IsOnHold) return null;
        var token = NextToken();
        var upgraded = LeaseMachine.Renew(lease, lease.Session is null ? lease.AskedTtl : lease.Ttl, Now) with
        {
            Mode = LockMode.Exclusive,
            Token = token,
            UpgradedFrom = lease.Token,
        };
        State = State with { LastToken = token, Holders = [upgraded] };
        return ToGrant(upgraded, Now.Elapsed - polledAt);
    }

    /// <summary>
    /// Grants the lock to the requests whose turn it is, as far as they are compatible. Every decision ends with this. A request is granted only
    /// once: a repeat after the end of its lease gets nothing.
    /// </summary>
    internal void GrantReady()
    {
        if (Now.IsOnHold) return;
        RegrantVoidClaims();
        foreach (var call in _turn.Ready ?? [])
        {
            if (call.Upgrades is { } from)
            {
                if (FindLease(call.Request.RequestId) is not { } lease || lease.Token != from || LockTimes.IsGraceOver(lease, Now)) continue;
                if (IsVoid(lease)) continue;
                if (TryUpgrade(lease, call.PolledAt) is not { } upgraded) return;
                _granted = _granted.Add(upgraded);
                continue;
            }

            if (FindLease(call.Request.RequestId) is not null || FindEnded(call.Request.RequestId) is not null || IsDelayed(call.Request.Owner)) continue;
            if (!GrantClaims(until: call.Since)) return;
            if (State.Holders is [var first, ..] && LockModes.Validate(call.Request, first.Mode, State.Permits) is not null) continue;
            if (!LockModes.Fits(call.Request.Mode, State.Holders, State.Permits)) return;
            Grant(call);
        }

        GrantClaims(until: _turn.UnreadySince ?? DateTimeOffset.MaxValue);
    }

    internal LockReply.Granted? FindGrant(string requestId)
    {
        foreach (var granted in _granted)
        {
            if (granted.LeaseId == requestId) return granted;
        }

        return null;
    }

    internal LockReply.Refused HeldRefusal() => Now.IsOnHold
        ? LockRefusals.OnHold(Now)
        : LockRefusals.Held(State, Math.Max(0, _turn.Waiting - _granted.Length - 1), Now);

    internal Decision<LockState, LockOutcome> Decide(LockReply reply, DueChange due = default)
    {
        GrantReady();
        var outcome = new LockOutcome(reply, _granted, _ended);
        if (!Changed && !(due.Changes && _image.Exists)) return Records.Decide.Keep<LockState, LockOutcome>(outcome);

        // Without claims, the due time only serves to clean up, so it may be early. Keeping it makes the writes of a busy lock cheap.
        if (State.HasClaims) due = DueChange.In(ClaimMachine.DueIn(State, Claims, Now, isRetry: !Changed));
        else if (_image.State is null or { HasClaims: true }) due = DueChange.In(Options.IdleRetention);
        return Records.Decide.Write(State, outcome, _events, due, _issuedToken);
    }

    internal LockReply.Granted ToGrant(LockLease lease, TimeSpan waited) => new()
    {
        LeaseId = lease.Id,
        FencingToken = lease.Token,
        Ttl = lease.Ttl,
        ExpiresAt = LockTimes.ExpiresAt(lease, Now),
        Waited = waited,
        Mode = lease.Mode,
        Revocation = lease.Revocation,
    };

    private void Grant(ReadyRequest call)
    {
        var request = call.Request;
        var token = NextToken();
        var lease = new LockLease
        {
            Id = request.RequestId,
            Owner = request.Owner,
            Token = token,
            By = call.By,
            Ttl = request.Session is null ? request.Ttl : call.Session.Ttl,
            AcquiredAt = Now.Utc,
            Metadata = request.Metadata,
            RenewedAt = Now.Elapsed,
            Mode = request.Mode,
            AskedTtl = request.Ttl,
            Session = request.Session,
            SessionToken = call.Session.Token,
            Scope = request.Scope,
            DeadlockPriority = request.DeadlockPriority,
            LockDelay = request.LockDelay,
            MaxHold = request.MaxHold,
        };
        State = State with
        {
            LastToken = token,
            Holders = State.Holders.Add(lease),
            Permits = request.Mode == LockMode.Semaphore && State.Holders.IsEmpty ? request.Permits ?? State.Permits : State.Permits,
            Delay = null,
        };
        _granted = _granted.Add(ToGrant(lease, Now.Elapsed - call.PolledAt));
    }

    /// <summary>Grants the claims that have waited since this time or longer. False if one of them may still wait.</summary>
    private bool GrantClaims(DateTimeOffset until)
    {
        var head = Claims;
        foreach (var claim in head.Claims)
        {
            if (claim.Since > until || IsDelayed(ClaimMachine.OwnerOf(claim))) return true;
            if (FindLease(claim.Id) is not null) continue;
            if (!ClaimMachine.Fits(claim, State)) return false;
            var lease = ClaimMachine.CreateLease(claim, NextToken(), Now);
            var permits = State.Permits ?? claim.Permits;
            State = State with { LastToken = lease.Token, Holders = State.Holders.Add(lease), Permits = permits, Delay = null };
            _granted = _granted.Add(ToGrant(lease, Now.Utc > claim.Since ? Now.Utc - claim.Since : TimeSpan.Zero));
        }

        return head.IsComplete;
    }

    private void RegrantVoidClaims()
    {
        foreach (var lease in State.Holders)
        {
            if (!lease.IsClaim || !IsVoid(lease)) continue;
            var token = NextToken();
            Replace(lease, lease with { Token = token, IsGrantNotified = false });
            State = State with { LastToken = token };
        }
    }

    private long NextToken() => _issuedToken = _image.TokenAfter(State.LastToken);

    private bool IsDelayed(string owner) => State.Delay is { } delay && delay.Owner != owner && !LockTimes.HasEnded(delay, Now);

    // From here on, this is a revocation like any other.
    private void Overhold(LockLease lease) => Revoke(
        lease,
        string.Create(CultureInfo.InvariantCulture, $"It was held for its maximum time of {lease.MaxHold!.Value.TotalSeconds} s."),
        Options.RevokeGrace,
        LockEvents.Overheld,
        isDue: true);

    /// <summary>
    /// A void lease expires as usual. One of a session is revoked too, so that it also ends if its session is not void: the session's
    /// database may have been recovered a moment before this one. That of a claim stays, and gets a new token.
    /// </summary>
    private void Retire(LockLease lease)
    {
        if (LockTimes.HasEnded(lease, Now)) End(lease, LockEnd.Expired, Recovery.Reason);
        else if (lease.Session is not null) Revoke(lease, Recovery.Reason, TimeSpan.Zero, LockEvents.RevokeRequested, isDue: true);
    }
}
