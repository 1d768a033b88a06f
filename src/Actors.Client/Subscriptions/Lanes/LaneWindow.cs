using System.Diagnostics;
using Actors.Feed;

namespace Actors.Subscriptions;

/// <summary>
/// The undelivered events of a lane. Those after the position are the window. The position passes an undelivered event only by moving it
/// to the backlog of its key, so the position and the backlogs always cover all of them.
/// </summary>
internal sealed class LaneWindow(LaneLimits limits, BatchLimits? batch)
{
    private readonly LinkedList<PendingEvent> _events = [];
    private readonly Dictionary<(string Kind, string Key), KeyQueue> _keys = [];
    private readonly HashSet<KeyQueue> _held = [];
    private long _sequence;
    private long _length;

    internal Dictionary<(string Kind, string Key), KeyQueue>.ValueCollection Keys => _keys.Values;

    /// <summary>The keys that have failed or have a backlog. They are few, so a decision that needs only them is cheap.</summary>
    internal IReadOnlyCollection<KeyQueue> HeldKeys => _held;

    /// <summary>The cursor after which reading continues.</summary>
    internal string End { get; private set; } = "";

    internal string Position => _events.First?.Value.Before ?? End;

    /// <summary>Whether there may be events after <see cref="End"/> already.</summary>
    internal bool HasMore { get; private set; }

    internal bool IsCaughtUp => _events.Count == 0 && !HasMore;

    internal bool IsFull => _events.Count >= limits.WindowMax || IsFullOfData;

    internal bool IsFullOfData => _length >= LengthMax;

    /// <summary>The characters of data at which reading stops. It follows the lane's share of the memory.</summary>
    internal int LengthMax { get; set; } = limits.WindowLengthMax;

    /// <summary>The sequence of the latest event in the window that was delivered or has failed.</summary>
    internal long Settled { get; private set; }

    internal bool HasTooManyFailures => _held.Count >= limits.FailedMax && _held.Count(key => key.Failure is not null) >= limits.FailedMax;

    internal long NextSequence() => ++_sequence;

    internal KeyQueue? Find(FailedEvent backlog) => _keys.GetValueOrDefault((backlog.Kind, backlog.Key));

    /// <summary>Returns the key of the oldest event whose key is neither held nor in flight, or null.</summary>
    internal KeyQueue? FindOldestFree()
    {
        foreach (var pending in _events)
        {
            if (!pending.Key.IsBusy && !pending.Key.IsHeld) return pending.Key;
        }

        return null;
    }

    /// <summary>Continues from stored progress. Keys with a delivery in flight stay busy.</summary>
    internal void Reset(string position, IEnumerable<FailedEvent> backlogs)
    {
        _events.Clear();
        _length = 0;
        End = position;
        HasMore = true;
        foreach (var key in Keys) key.Clear();
        foreach (var backlog in backlogs) QueueOf(backlog.Kind, backlog.Key).Adopt(backlog);
        foreach (var key in Keys) Refile(key);
    }

    internal void Append(FeedBatch page, TimeSpan now, DateTimeOffset utcNow)
    {
        foreach (var read in page.Events)
        {
            // After a clock was set, an event can be from the future.
            var age = read.At < utcNow ? utcNow - read.At : TimeSpan.Zero;
            var pending = new PendingEvent
            {
                Event = read,
                Key = QueueOf(read.Kind, read.Key),
                Before = End,
                Sequence = NextSequence(),
                BatchDue = now - age + (batch?.Within ?? TimeSpan.Zero),
            };
            pending.Node = _events.AddLast(pending);
            _length += pending.Length;
            pending.Key.Add(pending);
            End = read.Cursor;
        }

        End = page.Next;
        HasMore = page.HasMore;
    }

    /// <summary>Forgets the first event of a key, which was delivered or skipped.</summary>
    internal void RemoveFirst(KeyQueue key)
    {
        Settle(key);
        if (key.First is { Node: not null } first) Remove(first);
        key.RemoveFirst();
        Refile(key);
    }

    /// <summary>Notes that the first event of a key has an outcome worth saving.</summary>
    internal void Settle(KeyQueue key)
    {
        if (key.First is { Node: not null } first) Settled = Math.Max(Settled, first.Sequence);
    }

    /// <summary>Follows each change of a key: notes whether it is held, and forgets it if it is done.</summary>
    internal void Refile(KeyQueue key)
    {
        if (key.IsHeld) _held.Add(key);
        else _held.Remove(key);

        if (key.IsEmpty && !key.IsBusy) _keys.Remove(key.Name);
    }

    /// <summary>Moves the position past the events of keys that are held back, and past slow ones before a sequence.</summary>
    internal void Advance(long slowBefore = 0)
    {
        while (_events.First?.Value is { } first && CanPass(first, slowBefore))
        {
            Remove(first);
            first.Node = null;
            first.Key.Pass();
            Refile(first.Key);
        }
    }

    /// <summary>Asserts that a report of the position and the held keys leaves no undelivered event out.</summary>
    internal void AssertCovered()
    {
        var isAhead = _events.First is { } first && Position != first.Value.Before;
        if (isAhead || Keys.Sum(key => key.AheadCount) != _events.Count) throw new UnreachableException("The position passes an event.");
        if (Keys.Any(key => key.HasBacklog && !_held.Contains(key))) throw new UnreachableException("A backlog is not reported.");
    }

    private void Remove(PendingEvent pending)
    {
        _events.Remove(pending.Node!);
        _length -= pending.Length;
    }

    private bool CanPass(PendingEvent first, long slowBefore)
    {
        if (first.Key.Failure is not null || first.Key.HasRanges) return true;
        if (first.Sequence >= slowBefore) return false;
        return first.Key.HasBacklog || _held.Count(key => key.Failure is null) < limits.SlowMax;
    }

    private KeyQueue QueueOf(string kind, string key)
    {
        if (_keys.TryGetValue((kind, key), out var queue)) return queue;

        // Dozens of keys can wait, so each gets a small part of a smaller share.
        var loadedLengthMax = (int)((long)limits.LoadedLengthMax * LengthMax / limits.WindowLengthMax);
        return _keys[(kind, key)] = new KeyQueue(kind, key, Math.Max(limits.LoadedMax, batch?.Max ?? 0), loadedLengthMax);
    }
}

/// <summary>What bounds the memory of a lane and the size of its stored progress.</summary>
/// <param name="InFlightMax">Deliveries at a time.</param>
/// <param name="WindowMax">Events in the window at which reading stops.</param>
/// <param name="LoadedMax">Events of one backlog in memory, unless a batch is larger.</param>
/// <param name="SlowMax">Keys that have a backlog without having failed.</param>
/// <param name="FailedMax">Failed keys at which the lane tries no further ones.</param>
/// <param name="WindowLengthMax">Characters of data in the window at which reading stops, if memory is ample.</param>
/// <param name="LoadedLengthMax">Characters of data that one backlog keeps while it waits.</param>
internal sealed record LaneLimits(
    int InFlightMax = SubscriptionRules.ConcurrencyMax / SubscriptionRules.Lanes,
    int WindowMax = 1000,
    int LoadedMax = 100,
    int SlowMax = 32,
    int FailedMax = SubscriptionRules.FailedMax,
    int WindowLengthMax = 1024 * 1024,
    int LoadedLengthMax = 32 * 1024);
