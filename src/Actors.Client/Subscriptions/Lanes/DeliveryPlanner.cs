using System.Diagnostics;

namespace Actors.Subscriptions;

/// <summary>Chooses the next delivery of a lane: the oldest events of keys that are neither in flight nor waiting for a retry.</summary>
internal sealed class DeliveryPlanner(LaneWindow window, LaneLimits limits, BatchLimits? batch, bool separatesContexts)
{
    private static readonly TimeSpan Postponement = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PostponementMax = TimeSpan.FromMinutes(1);

    // One delivery of a large event that hangs must not stop its lane.
    private const int InFlightMin = 2;

    private long _inFlightLength;
    private bool _isBatchInFlight;
    private TimeSpan _retriesFrom;
    private TimeSpan _firstAttemptsFrom;

    internal int InFlight { get; private set; }

    /// <summary>Whether there are no batches, failures or backlogs. That is the usual case, so it has a short way.</summary>
    internal bool IsPlain => batch is null && window.HeldKeys.Count == 0;

    /// <summary>Whether the lane has too few events at hand for another delivery.</summary>
    internal bool NeedsEvents(bool countsBacklogs)
    {
        if (IsPlain) return window.FindOldestFree() is null;
        var keys = window.Keys.Where(key => IsFree(key) && (countsBacklogs || !key.HasBacklog));
        return batch is null ? !keys.Any() : keys.Sum(key => key.Available.Count()) < batch.Max;
    }

    /// <summary>The times at which a retry or a batch becomes due.</summary>
    internal IEnumerable<TimeSpan> DueTimes(TimeSpan now, DateTimeOffset utcNow)
    {
        foreach (var key in batch is null ? window.HeldKeys : window.Keys)
        {
            if (key.Failure?.RetryAt is { } retryAt) yield return now + (retryAt - utcNow);
            else if (batch is not null && key.First is { } first) yield return first.BatchDue;
        }
    }

    internal LaneAction.Deliver? Choose(TimeSpan now, DateTimeOffset utcNow)
    {
        if (InFlight >= limits.InFlightMax) return null;
        if (InFlight >= InFlightMin && _inFlightLength >= window.LengthMax) return null;

        if (!IsPlain) return ChooseAmongAll(now, utcNow);
        if (now < _firstAttemptsFrom || InFlight >= window.Keys.Count) return null;
        return window.FindOldestFree() is { First: { } first } ? new LaneAction.Deliver([first], DeliveryKind.Single) : null;
    }

    private LaneAction.Deliver? ChooseAmongAll(TimeSpan now, DateTimeOffset utcNow)
    {
        var isBlocked = window.HasTooManyFailures;
        var ready = Candidates().Where(key => key.IsDue(utcNow) && MayStart(key, now, isBlocked));
        var oldest = ready.Where(GoesAlone).MinBy(SequenceOf);
        var gathered = Gather(ready.Where(key => !GoesAlone(key)), now, mayGrow: window.HasMore && !window.IsFull && !isBlocked);
        if (oldest is null) return gathered;
        if (gathered is not null && gathered.Pending[0].Sequence < SequenceOf(oldest)) return gathered;
        return new LaneAction.Deliver([oldest.First!], KindOf(oldest, utcNow));
    }

    internal void Begin(LaneAction.Deliver delivery)
    {
        if (delivery.Pending.Any(pending => pending.Key.IsBusy)) throw new UnreachableException("Two deliveries of a key overlap.");
        InFlight++;
        Mark(delivery, isInFlight: true);
        var overtakes = delivery.Pending.Any(pending => pending.Key.First is not { IsInFlight: true });
        if (overtakes) throw new UnreachableException("An event is delivered before the first one of its key.");
    }

    internal void End(LaneAction.Deliver delivery)
    {
        InFlight--;
        Mark(delivery, isInFlight: false);
    }

    /// <summary>Holds back all deliveries like this one, because the destination would turn them away too.</summary>
    internal void Postpone(LaneAction.Deliver delivery, TimeSpan now)
    {
        if (delivery.IsRetry) _retriesFrom = now + Postponement;
        else _firstAttemptsFrom = now + Postponement;
    }

    private static bool IsFree(KeyQueue key) => key is { IsBusy: false, Failure: null, First: not null };

    private static long SequenceOf(KeyQueue key) => key.Failure?.Sequence ?? key.First!.Sequence;

    private static DeliveryKind KindOf(KeyQueue key, DateTimeOffset utcNow) => key.Failure switch
    {
        null => DeliveryKind.Single,
        { IsRetriedByOperator: true } => DeliveryKind.OperatorRetry,
        { RetryAt: { } due } when utcNow - due >= PostponementMax => DeliveryKind.OverdueRetry,
        _ => DeliveryKind.Retry,
    };

    /// <summary>A backlog that was read again has later sequences than the events behind it. Ranks never fall within a key.</summary>
    private static IEnumerable<(PendingEvent Pending, long Rank)> Rank(KeyQueue key)
    {
        var rank = 0L;
        foreach (var pending in key.Available)
        {
            rank = Math.Max(rank, pending.Sequence);
            yield return (pending, rank);
        }
    }

    /// <summary>Without batches, only a held key or the oldest free one can be next. So a decision need not visit all keys.</summary>
    private IEnumerable<KeyQueue> Candidates()
    {
        if (batch is not null) return window.Keys;
        if (InFlight >= window.Keys.Count) return [];
        return window.FindOldestFree() is { } free ? window.HeldKeys.Append(free) : window.HeldKeys;
    }

    private bool GoesAlone(KeyQueue key) => batch is null || key.Failure is not null || key.First!.IsSuspect;

    private bool MayStart(KeyQueue key, TimeSpan now, bool isBlocked)
    {
        if (key.First is not { } first) return false;
        if (key.Failure is { } failure) return failure.IsRetriedByOperator || now >= _retriesFrom;
        if (now < _firstAttemptsFrom) return false;

        // The position must reach each failure, or operators could not see it.
        return !isBlocked || key.HasBacklog || first.Sequence < window.Settled;
    }

    private LaneAction.Deliver? Gather(IEnumerable<KeyQueue> keys, TimeSpan now, bool mayGrow)
    {
        if (batch is null || _isBatchInFlight) return null;

        var events = Oldest(keys.SelectMany(Rank), batch.Max);
        var isFull = events.Count == batch.Max || (events.Count > 0 && window.IsFullOfData);
        var hasBacklog = events.Exists(pending => pending.Node is null);
        var hasWaited = !mayGrow && events.Exists(pending => pending.BatchDue <= now);
        if (!isFull && !hasBacklog && !hasWaited) return null;
        if (!separatesContexts) return new LaneAction.Deliver(events, DeliveryKind.Batch);

        // Only now, because the lane stops reading when all contexts together fill a batch. No event overtakes another of its key.
        var context = events[0].Event.Context;
        var alike = keys.SelectMany(key => Rank(key).TakeWhile(ranked => ranked.Pending.Event.Context.Equals(context)));
        return new LaneAction.Deliver(Oldest(alike, batch.Max), DeliveryKind.Batch);
    }

    private static List<PendingEvent> Oldest(IEnumerable<(PendingEvent Pending, long Rank)> events, int countMax)
        => [.. events.OrderBy(ranked => ranked.Rank).Take(countMax).Select(ranked => ranked.Pending)];

    private void Mark(LaneAction.Deliver delivery, bool isInFlight)
    {
        if (delivery.Kind == DeliveryKind.Batch) _isBatchInFlight = isInFlight;
        foreach (var pending in delivery.Pending)
        {
            _inFlightLength += isInFlight ? pending.Length : -pending.Length;
            pending.IsInFlight = isInFlight;
            pending.Key.IsBusy = isInFlight;
        }
    }
}
