using Actors.Records;
using Actors.Security;

namespace Actors.Locks;

/// <summary>
/// The requests that wait for a lock, in the order of their tickets. The queue is in memory only: waiters poll, and bring their tickets to the
/// next activation. Fairness depends on it, safety does not.
/// </summary>
internal sealed class LockQueue(long epoch, LockQueueRules rules)
{
    /// <summary>The maximum number of requests that one decision considers. Later ones are left to the next decision.</summary>
    internal const int ReadyMax = 64;

    private static readonly TimeSpan CountingPeriod = TimeSpan.FromSeconds(1);

    private readonly SortedSet<LockQueueEntry> _entries = new(LockQueueOrder.Instance);
    private readonly Dictionary<string, LockQueueEntry> _byRequest = [];
    private readonly Queue<(LockQueueEntry Entry, TimeSpan ClosedAt)> _closed = [];
    private readonly LockPlaces _places = new(rules.WaitersMax, rules.AbandonAfter);
    private long _sequence;
    private TimeSpan? _countedAt;

    internal IReadOnlyCollection<LockQueueEntry> Entries => _entries;

    internal int Count => _entries.Count;

    /// <summary>Since when the first request has waited; null if none waits. An upgrade goes first, whenever it began, and there is at most one.</summary>
    internal DateTimeOffset? WaitingSince => _entries.Min is { Upgrades: not null } ? _entries.Take(2).Min(entry => entry.Ticket.Since) : _entries.Min?.Ticket.Since;

    /// <summary>The ticket's time of the request at which <see cref="FindReady"/> has last stopped. Later claims wait behind it.</summary>
    internal DateTimeOffset? UnreadySince { get; private set; }

    internal LockQueueEntry? Find(string requestId) => _byRequest.GetValueOrDefault(requestId);

    /// <summary>The position in the queue: 1 is next. Positions are counted at most once a second, because that reads the whole queue.</summary>
    internal int PositionOf(LockQueueEntry entry, TimeSpan now)
    {
        if (entry.Position > 0 && now - _countedAt < CountingPeriod) return entry.Position;
        var position = 0;
        foreach (var other in _entries) other.Position = ++position;
        _countedAt = now;
        return entry.Position;
    }

    /// <summary>Returns why a request may not enter the queue, or null.</summary>
    internal LockReply.Refused? Validate(AcquireLock request)
    {
        if (Find(request.RequestId) is { } entry)
        {
            if (!CalledBy.Current.Owns(entry.By)) return LockRefusals.NotYours;
            return LockMachine.IsSame(entry.Request, request) ? null : LockRefusals.RequestIdReused(request.RequestId);
        }

        return _entries.Count < rules.WaitersMax || request.Wait <= TimeSpan.Zero ? null : LockRefusals.TooManyWaiters(rules.WaitersMax);
    }

    /// <summary>
    /// Returns why the mode of a request does not fit the holders, or the waiters if there are none; null if it fits. All requests in the queue
    /// agree on whether the lock is a semaphore.
    /// </summary>
    internal LockReply.Refused? ValidateMode(AcquireLock request, LockState? state)
    {
        if (state is { Holders: [var lease, ..] }) return LockModes.Validate(request, lease.Mode, state.Permits);
        var first = _entries.Min?.Request;
        return LockModes.Validate(request, first?.Mode, first?.Permits ?? state?.Permits);
    }

    /// <summary>Whether another lease than this one waits for an upgrade. Upgrades come first in the queue.</summary>
    internal bool HasOtherUpgrade(string leaseId) => _entries.Min is { Upgrades: not null } first && first.Request.RequestId != leaseId;

    /// <summary>Adds a request to the queue, or opens a new poll if it is there already.</summary>
    internal LockQueueEntry Poll(AcquireLock request, Moment now, LockSessionRef session = default, long? upgrades = null)
    {
        if (Find(request.RequestId) is { } entry)
        {
            entry.Open(request, session, now);
            return entry;
        }

        var ticket = request.Ticket ?? _places.Find(request.RequestId, now.Elapsed) ?? new LockTicket(epoch, ++_sequence, now.Utc);
        entry = new LockQueueEntry(ticket, upgrades);
        entry.Open(request, session, now);
        _entries.Add(entry);
        _byRequest.Add(request.RequestId, entry);
        return entry;
    }

    /// <summary>Closes a poll without an answer. False if it has or will have an answer, or if the request has a newer poll.</summary>
    internal bool Close(LockQueueEntry entry, TaskCompletionSource<LockReply> poll, TimeSpan now)
    {
        if (!ReferenceEquals(entry.Poll, poll) || !ReferenceEquals(Find(entry.Request.RequestId), entry)) return false;
        entry.Close(now);
        _closed.Enqueue((entry, now));
        return true;
    }

    /// <summary>Removes a request whose caller does not wait any longer. If it has waited before, it can return to its place for a while.</summary>
    internal void Leave(LockQueueEntry entry, Moment now)
    {
        if (Remove(entry) && entry.Ticket.Since < now.Utc) _places.Keep(entry.Request.RequestId, entry.Ticket, now.Elapsed);
    }

    /// <summary>Removes a request. False if it has left the queue already.</summary>
    internal bool Remove(LockQueueEntry entry)
        => ReferenceEquals(Find(entry.Request.RequestId), entry) && _byRequest.Remove(entry.Request.RequestId) && _entries.Remove(entry);

    /// <summary>Removes a request and answers its poll; null if it is not in the queue.</summary>
    internal LockQueueEntry? Answer(string requestId, LockReply answer)
    {
        if (Find(requestId) is not { } entry) return null;
        Remove(entry);
        entry.Poll.TrySetResult(answer);
        return entry;
    }

    /// <summary>
    /// Removes the requests that a decision has granted, and upgrades whose lease it has ended. Returns them with their answers, which must be
    /// sent after the commit.
    /// </summary>
    internal IReadOnlyList<(LockQueueEntry Entry, LockReply Answer)> RemoveDecided(LockOutcome? outcome)
    {
        if (outcome is null || _entries.Count == 0) return [];
        var decided = new List<(LockQueueEntry Entry, LockReply Answer)>();
        foreach (var granted in outcome.Granted)
        {
            if (Find(granted.LeaseId) is { } entry) decided.Add((entry, granted));
        }

        foreach (var ended in outcome.Ended)
        {
            if (Find(ended.LeaseId) is { Upgrades: not null } entry) decided.Add((entry, LockRefusals.LeaseEnded(ended.How, ended.Reason)));
        }

        foreach (var (entry, _) in decided) Remove(entry);
        return decided;
    }

    /// <summary>Empties the queue and returns its entries, whose polls still need an answer.</summary>
    internal IReadOnlyList<LockQueueEntry> Clear()
    {
        LockQueueEntry[] entries = [.. _entries];
        _entries.Clear();
        _byRequest.Clear();
        return entries;
    }

    /// <summary>Removes and returns the requests that have stopped polling.</summary>
    internal IReadOnlyList<LockQueueEntry> RemoveAbandoned(TimeSpan now)
    {
        List<LockQueueEntry>? abandoned = null;
        while (_closed.TryPeek(out var closed) && now - closed.ClosedAt >= rules.AbandonAfter)
        {
            _closed.Dequeue();
            if (closed.Entry.ClosedAt != closed.ClosedAt || !ReferenceEquals(Find(closed.Entry.Request.RequestId), closed.Entry)) continue;
            Remove(closed.Entry);
            (abandoned ??= []).Add(closed.Entry);
        }

        return abandoned is null ? [] : abandoned;
    }

    /// <summary>
    /// Returns the next requests in the queue, if the lock has room for them. Only a request with an open poll can be granted. A request
    /// whose poll has just closed keeps its place for a moment, because its caller is about to poll again. <paramref name="retryAt"/> is
    /// when the result may change.
    /// </summary>
    internal IReadOnlyList<ReadyRequest>? FindReady(TimeSpan now, out TimeSpan? retryAt)
    {
        retryAt = null;
        UnreadySince = null;
        if (_entries.Count == 0) return null;
        if (_entries.Count == 1 && _entries.Min is { ClosedAt: null } only && (now >= rules.OpensAt || only.Request.Wait <= TimeSpan.Zero || only.Upgrades is not null))
        {
            return [only.AsReady];
        }

        var ready = new List<ReadyRequest>();
        foreach (var entry in _entries)
        {
            if (entry.Upgrades is null && now < rules.OpensAt)
            {
                retryAt = rules.OpensAt;
                UnreadySince = entry.Ticket.Since;
                break;
            }

            if (entry.ClosedAt is not { } closed)
            {
                ready.Add(entry.AsReady);
                if (ready.Count < ReadyMax) continue;
                UnreadySince = entry.Ticket.Since;
                break;
            }
            else if (now - closed < rules.ReattachWindow)
            {
                retryAt = closed + rules.ReattachWindow;
                UnreadySince = entry.Ticket.Since;
                break;
            }
        }

        return ready;
    }
}

/// <summary>The settings of a queue.</summary>
/// <param name="WaitersMax">The maximum number of waiters.</param>
/// <param name="ReattachWindow">How long a request keeps its place without a poll.</param>
/// <param name="AbandonAfter">How long a request stays in the queue without a poll.</param>
/// <param name="OpensAt">Until when, by the activation's monotonic time, waiters with older tickets may return; zero if there are none.</param>
internal sealed record LockQueueRules(int WaitersMax, TimeSpan ReattachWindow, TimeSpan AbandonAfter, TimeSpan OpensAt)
{
    private static readonly TimeSpan AbandonGrace = TimeSpan.FromSeconds(2);

    /// <summary>Creates the settings for a new activation. There can be earlier waiters only if the lock is held, or was held a moment ago.</summary>
    internal static LockQueueRules Create(LockOptions options, bool isHeld, TimeSpan? sinceLastWrite)
    {
        var abandonAfter = options.PollSlice + AbandonGrace;
        var opensAt = isHeld || sinceLastWrite < abandonAfter ? options.ReattachWindow : TimeSpan.Zero;
        return new LockQueueRules(options.WaitersMax, options.ReattachWindow, abandonAfter, opensAt);
    }
}
