using Actors.Feed;

namespace Actors.Subscriptions;

/// <summary>
/// The decisions of one owner of a lane. It has no clock and no I/O: the same inputs give the same actions. Times are those since the
/// owner began. README.md has the safety argument.
/// </summary>
internal sealed class LaneMachine
{
    /// <summary>How often a lane with work saves its progress. A key that holds back the position for this long is slow.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan LongPoll = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortPoll = TimeSpan.FromMilliseconds(1);

    private readonly SubscriberSettings _settings;
    private readonly LaneWindow _window;
    private readonly DeliveryPlanner _planner;
    private readonly LaneReports _reports;

    private LaneAction.Read? _windowRead;
    private LaneAction.Read? _backlogRead;

    /// <summary>A page enters the window only after a later reply has confirmed the configuration by which it was read.</summary>
    private FeedBatch? _unconfirmed;

    private DateTimeOffset _origin;
    private TimeSpan _tickedAt;
    private TimeSpan _appendedAt;
    private long _settledAtTick;
    private bool _mustSave = true;
    private bool _isStopping;

    internal LaneMachine(SubscriberSettings settings, int lane, long term, LaneLimits limits)
    {
        _settings = settings;
        _window = new LaneWindow(limits, settings.Batch);
        _planner = new DeliveryPlanner(_window, limits, settings.Batch, settings.SeparatesContexts);
        _reports = new LaneReports(lane, term, _window);
    }

    /// <summary>Whether the subscription has a configuration that this owner does not serve. The lane then stops.</summary>
    internal bool IsSuperseded { get; private set; }

    /// <inheritdoc cref="LaneWindow.LengthMax"/>
    internal int LengthMax { get => _window.LengthMax; set => _window.LengthMax = value; }

    internal long? Epoch => _reports.Stored?.Epoch;

    private bool IsActive => _reports.Stored is { IsActive: true };

    /// <summary>A lane without work learns of changes whenever its read returns.</summary>
    private TimeSpan NextTick
    {
        get
        {
            var hasWork = _window.Keys.Count > 0 || _reports.HasProgress || _windowRead is null;
            return _tickedAt + (hasWork || !IsActive ? Period : LongPoll + Period);
        }
    }

    /// <summary>The time by the database's clock.</summary>
    internal DateTimeOffset UtcAt(TimeSpan now) => _origin + now;

    /// <summary>Begins no more deliveries. The lane ends when those in flight have ended.</summary>
    internal void Stop()
    {
        _mustSave |= !_isStopping;
        _isStopping = true;
    }

    /// <param name="now">The current time.</param>
    /// <param name="hasPermit">Whether the destination has room for another delivery.</param>
    internal LaneAction Next(TimeSpan now, bool hasPermit)
    {
        _window.Advance();
        if (_isStopping) return Drain(now);
        if (now >= NextTick) Tick(now);
        if (_mustSave || _unconfirmed is not null) return Sync(now);
        if (!IsActive) return new LaneAction.Wait(NextTick, NeedsPermit: false);

        var delivery = _planner.Choose(now, UtcAt(now));
        if (delivery is not null && hasPermit)
        {
            _planner.Begin(delivery);
            return delivery;
        }

        if ((ReadBacklog(now) ?? ReadWindow()) is { } read) return read;
        var until = _planner.IsPlain ? NextTick : _planner.DueTimes(now, UtcAt(now)).Where(due => due > now).Append(NextTick).Min();
        return new LaneAction.Wait(until, NeedsPermit: delivery is not null);
    }

    internal void Synced(LaneAction.Sync sync, LaneProgress progress, TimeSpan now)
    {
        var page = _unconfirmed;
        var continues = _reports.Continues(progress);
        _unconfirmed = null;
        _origin = progress.Now - now;

        // A slow store must leave time for deliveries between two saves.
        if (now - _tickedAt >= Period && _mustSave) _tickedAt = now;
        _mustSave = false;

        if (continues) Obey(_reports.Decisions(progress));
        else Reset(progress);
        _reports.Adopt(sync.Report, progress, now);

        if (progress.Configuration is { } current && !_settings.Configuration.Serves(current))
        {
            IsSuperseded = true;
            Stop();
        }
        else if (continues && page is { Refusal: null })
        {
            _window.Append(page, now, UtcAt(now));
            _reports.HasProgress |= !page.Events.IsEmpty;
            _appendedAt = now;
        }
    }

    internal void Received(LaneAction.Read read, FeedBatch page, TimeSpan now)
    {
        if (_isStopping) return;
        if (ReferenceEquals(read, _windowRead))
        {
            _windowRead = null;
            _unconfirmed = page;
        }
        else if (ReferenceEquals(read, _backlogRead))
        {
            _backlogRead = null;

            // Otherwise an operator has skipped an event in the meantime.
            if (read.Backlog!.Key.UnreadAfter == read.After) Load(read.Backlog, page, now);
        }
    }

    /// <summary>Takes the outcome of a delivery. Returns the failure if it counts against an event.</summary>
    internal KeyFailure? Completed(LaneAction.Deliver delivery, DeliveryOutcome outcome, TimeSpan now)
    {
        KeyFailure? failure = null;
        _planner.End(delivery);
        _mustSave |= _isStopping;
        switch (outcome)
        {
            case DeliveryOutcome.Handled:
                foreach (var pending in delivery.Pending.Where(IsFirstOfKey)) _window.RemoveFirst(pending.Key);
                _reports.HasProgress = true;
                _mustSave |= delivery.IsRetry;
                break;
            case DeliveryOutcome.Postponed:
                _planner.Postpone(delivery, now);
                break;
            case DeliveryOutcome.Failed when delivery.Pending.Count > 1 && delivery.Events[0].Type == FeedEvent.PurgedType:
            case DeliveryOutcome.Failed { IsThrottled: false } when delivery.Pending.Count > 1:
                foreach (var pending in delivery.Pending) pending.IsSuspect = true;
                break;
            case DeliveryOutcome.Failed failed when !IsSuperseded && IsFirstOfKey(delivery.Pending[0]):
                failure = Fail(delivery.Pending[0], failed, now);
                break;
        }

        foreach (var pending in delivery.Pending) _window.Refile(pending.Key);
        return failure;
    }

    /// <summary>False after a skip or a seek: the outcome is then about an event that the lane has given up.</summary>
    private static bool IsFirstOfKey(PendingEvent pending) => pending.Key.First == pending;

    private void Tick(TimeSpan now)
    {
        var isClogged = _window.IsFull && now - _appendedAt >= Period && _planner.NeedsEvents(countsBacklogs: true);
        _window.Advance(slowBefore: isClogged ? long.MaxValue : _settledAtTick);
        _settledAtTick = _window.Settled;
        _tickedAt = now;
        _mustSave = true;
    }

    private LaneAction.Sync Sync(TimeSpan now)
    {
        var save = _mustSave ? _reports.Save(now, isStopping: false) : null;
        var fault = _unconfirmed?.Refusal is null ? null : SubscriptionRules.EventsLost;
        var confirms = _unconfirmed is { } page && page.Next != _window.End;
        return new LaneAction.Sync((save ?? _reports.Query()) with { Fault = fault, Confirms = confirms });
    }

    /// <summary>Saves all that was delivered, so that the next owner repeats nothing.</summary>
    private LaneAction Drain(TimeSpan now)
    {
        _window.Advance(slowBefore: _window.Settled);
        if (_mustSave && _reports.Save(now, isStopping: true) is { } report) return new LaneAction.Sync(report);
        return _planner.InFlight > 0 ? new LaneAction.Wait(now + Period, NeedsPermit: false) : new LaneAction.End();
    }

    private LaneAction.Read? ReadWindow()
    {
        if (_windowRead is not null || _window.IsFull) return null;
        if (!_planner.NeedsEvents(countsBacklogs: false) || _window.HasTooManyFailures) return null;

        // A batch that is due waits only for events that exist already.
        var batchWaits = _settings.Batch is not null && _window.HasMore;
        return _windowRead = new LaneAction.Read(_settings.Subscription.Events, _window.End, batchWaits ? ShortPoll : LongPoll);
    }

    private LaneAction.Read? ReadBacklog(TimeSpan now)
    {
        if (_backlogRead is not null || _window.HeldKeys.Count == 0) return null;

        var ready = _window.HeldKeys.Where(key => key.IsDue(UtcAt(now)));
        if (ready.Sum(key => key.LoadedLength) >= LengthMax) return null;

        var unread = _window.HeldKeys.Where(key => key.UnreadAfter is not null && key.ReadDue <= now && key.IsDue(UtcAt(now)));
        if (unread.MinBy(key => key.ReadDue) is not { } next) return null;

        // All types: the last event of the backlog may no longer be selected.
        var events = new EventSelection(next.Name.Kind, [], next.Name.Key);
        var backlog = new BacklogRead(next, next.LastId, _window.Position);
        return _backlogRead = new LaneAction.Read(events, next.UnreadAfter!, TimeSpan.Zero, backlog);
    }

    private void Load(BacklogRead read, FeedBatch page, TimeSpan now)
    {
        var key = read.Key;
        if (page.Refusal is not null)
        {
            key.Failure = new KeyFailure(key.ToBacklog().Id, SubscriptionRules.EventsLost, key.Failure?.Attempts ?? 0, RetryAt: null);
            return;
        }

        // An unfinished commit can hold events back again for a moment.
        var isHeldBack = page.Events.IsEmpty && !page.HasMore;
        key.ReadDue = isHeldBack ? now + Period : now;

        // A backlog that has grown during the read has events beyond its end.
        var isComplete = page.IsLast && key.LastId == read.LastId;
        key.Load(page, isComplete, _settings.Subscription.Events, _window.NextSequence());
        _window.Refile(key);
    }

    private KeyFailure Fail(PendingEvent pending, DeliveryOutcome.Failed outcome, TimeSpan now)
    {
        var key = pending.Key;
        var failure = KeyFailure.After(key.Failure, pending.Event.Id, outcome, _settings.Attempts, UtcAt(now));
        _mustSave |= key.Failure is null || failure.RetryAt is null;
        key.Failure = failure with { Sequence = _window.NextSequence() };
        _window.Settle(key);

        // The cause of the failed batch is found.
        foreach (var waiting in key.Available) waiting.IsSuspect = false;
        key.Unload();
        return failure;
    }

    private void Obey(IEnumerable<FailedEvent> decisions)
    {
        foreach (var decided in decisions)
        {
            if (_window.Find(decided) is not { } key || key.Failure?.EventId != decided.Id) continue;

            // The decision was about an earlier event, and this is the lane's own report.
            var isUnchanged = decided.RetryAt == key.Failure.RetryAt && !decided.IsPassed;
            if (isUnchanged || decided is not { HasFailed: true, RetryAt: not null }) continue;

            if (decided.IsPassed) _window.RemoveFirst(key);
            else key.Failure = new KeyFailure(decided.Id, decided.Error, decided.Attempts, decided.RetryAt) { IsRetriedByOperator = true };
            _mustSave = true;
        }
    }

    private void Reset(LaneProgress progress)
    {
        _window.Reset(progress.Position, progress.Failed);
        _windowRead = null;
        _backlogRead = null;
    }
}
