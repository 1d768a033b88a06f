using Actors.Feed;
using Actors.Leaders.Partitions;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>
/// Handles the events of one lane while this process owns it: in batches, or up to <see cref="ChunkSize"/> at a time, those of one key one after another
/// and those of different keys in parallel.
/// </summary>
internal sealed partial class SubscriptionLane(
    SubscriberSettings settings,
    PartitionContext owned,
    EventHandling handle,
    ActorsClient actors,
    TimeProvider time,
    ILogger logger)
{
    private const int ChunkSize = 32;

    /// <summary>After a crash, at most the events of this time arrive again.</summary>
    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(1);

    /// <summary>How often a lane without events of its own saves how far it has looked.</summary>
    private static readonly TimeSpan IdleSavePeriod = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly LaneReader _reader = new(settings.Subscription.Events, owned.Partition, actors);
    private readonly FailedEvents _failed = new();
    private LaneProgress _lane = null!;
    private (Guid Id, long Since) _first;
    private long _synced;
    private long _saved;
    private bool _handled;

    /// <summary>How many of the next events are handled alone, because their batch has failed.</summary>
    private int _suspects;

    /// <summary>Runs until the lane moves to another process.</summary>
    /// <exception cref="ActorsException">The lane has seen a higher term. This process must join the group again to get a new one.</exception>
    internal async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                // If the subscription was deleted, this begins a new one.
                if (settings.Creates) await actors.Subscriptions.OpenAsync(settings.Name, settings.Subscription, stopping).ConfigureAwait(false);
                await SyncAsync(stopping).ConfigureAwait(false);
                while (!stopping.IsCancellationRequested) await StepAsync(stopping).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested || owned.Lost.IsCancellationRequested)
            {
                break;
            }
            catch (ActorsException exception) when (exception.Code == ActorsErrorCode.NotFound && !settings.Creates)
            {
                return;
            }
            catch (ActorsException exception) when (exception.Code != ActorsErrorCode.StaleFencingToken)
            {
                LogInterrupted(exception, settings.Name, owned.Partition);
                await Task.Delay(Pause, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        if (_handled || _failed.HasChanges) await FinishAsync().ConfigureAwait(false);
    }

    /// <summary>Saves the position, so that the next owner repeats nothing.</summary>
    private async Task FinishAsync()
    {
        try
        {
            await SyncAsync(owned.Lost).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is ActorsException or OperationCanceledException)
        {
            LogNotSaved(exception, settings.Name, owned.Partition);
        }
    }

    /// <summary>Retries what is due; or reads events, until there are enough; or handles the next ones.</summary>
    private async Task StepAsync(CancellationToken stopping)
    {
        if (!_lane.IsActive)
        {
            await Task.Delay(Pause, time, stopping).ConfigureAwait(false);
            await SyncAsync(stopping).ConfigureAwait(false);
            return;
        }

        if (_failed.Due(Now) is { IsEmpty: false } due)
        {
            await Task.WhenAll(due.Select(RetryAsync)).ConfigureAwait(false);
            await SyncAsync(stopping).ConfigureAwait(false);
            return;
        }

        var wait = Limit(_failed.NextRetry - Now ?? WaitMax, WaitMax);
        if (_failed.Count >= SubscriptionRules.FailedMax)
        {
            await Task.Delay(Limit(wait, Pause), time, stopping).ConfigureAwait(false);
            await SyncAsync(stopping).ConfigureAwait(false);
            return;
        }

        var size = _suspects > 0 ? 1 : settings.Batch?.Max ?? ChunkSize;
        var within = _reader.Events is [var first, ..] ? (settings.Batch?.Within ?? TimeSpan.Zero) - AgeOf(first) : WaitMax;
        if (_reader.Events.Count < size && (within > TimeSpan.Zero || (settings.Batch is not null && _reader.HasMore)))
        {
            if (_failed.HasChanges) await SyncAsync(stopping).ConfigureAwait(false);
            var fault = await _reader.ReadAsync(Limit(within, wait), stopping).ConfigureAwait(false);
            if (fault is not null || _reader.Events.Count == 0 || IsSaveDue) await SyncAsync(stopping, fault).ConfigureAwait(false);
            return;
        }

        var next = _reader.Events.Take(size).ToList();
        var free = next.FindAll(received => !_failed.Holds(received));
        if (settings.Batch is not null && free.Count > 1) await HandleTogetherAsync(next, free).ConfigureAwait(false);
        else await HandleAsync(next, stopping).ConfigureAwait(false);
        if (IsSaveDue) await SyncAsync(stopping).ConfigureAwait(false);
    }

    private DateTimeOffset Now => _lane.Now + time.GetElapsedTime(_synced);

    private bool IsSaveDue => time.GetElapsedTime(_synced) >= SavePeriod;

    /// <summary>After a clock was set, the time of an event can be in the future. It is at least as old as its wait in this process.</summary>
    private TimeSpan AgeOf(FeedEvent first)
    {
        if (_first.Id != first.Id) _first = (first.Id, time.GetTimestamp());
        var (age, waited) = (Now - first.At, time.GetElapsedTime(_first.Since));
        return age > waited ? age : waited;
    }

    private static TimeSpan Limit(TimeSpan wait, TimeSpan max) => wait < TimeSpan.Zero ? TimeSpan.Zero : wait < max ? wait : max;

    /// <summary>Handles the next events with one call. If it fails, they are handled one at a time, so that only those fail that are the cause.</summary>
    private async Task HandleTogetherAsync(List<FeedEvent> next, List<FeedEvent> free)
    {
        if (await TryAsync(free).ConfigureAwait(false) is { } failure)
        {
            LogBatchFailed(failure.Exception, settings.Name, owned.Partition, free.Count);
            _suspects = next.Count;
            return;
        }

        foreach (var key in next.Where(_failed.Holds).GroupBy(received => (received.Kind, received.Key))) _failed.AddWaiting([.. key]);
        _reader.Advance(next.Count);
        _handled = true;
    }

    /// <summary>
    /// Handles the next events. Then the position is after them; or before the first that was not handled, because the lane is about to move or nobody
    /// has asked for the event.
    /// </summary>
    private async Task HandleAsync(List<FeedEvent> next, CancellationToken stopping)
    {
        var items = next.Select((received, index) => new Item(received, index == 0 ? _reader.Position : next[index - 1].Cursor)).ToList();
        var keys = items.GroupBy(item => (item.Event.Kind, item.Event.Key)).ToLookup(key => _failed.Holds(key.First().Event));
        var results = await Task.WhenAll(keys[false].Select(key => HandleKeyAsync([.. key], stopping))).ConfigureAwait(false);
        var open = results.Select(result => result.Open).OfType<Item>().ToHashSet();
        var passed = items.TakeWhile(item => !open.Contains(item)).ToList();
        foreach (var waiting in passed.Where(item => _failed.Holds(item.Event)).GroupBy(item => (item.Event.Kind, item.Event.Key)))
        {
            _failed.AddWaiting([.. waiting.Select(item => item.Event)]);
        }

        foreach (var result in results)
        {
            if (result.Failed is { } failed) _failed.Put(failed);
        }

        _reader.Advance(passed.Count);
        _suspects = Math.Max(_suspects - passed.Count, 0);
        _handled |= passed.Count > 0;
    }

    /// <summary>Handles the events of one key in order, up to the first that fails, or until the lane is about to move.</summary>
    private async Task<(FailedEvent? Failed, Item? Open)> HandleKeyAsync(List<Item> items, CancellationToken stopping)
    {
        for (var i = 0; i < items.Count; i++)
        {
            if (stopping.IsCancellationRequested) return (null, items[i]);
            var (received, before) = items[i];
            if (await TryAsync([received]).ConfigureAwait(false) is not { } failure) continue;
            if (failure.Exception is DeliveryException { IsOpen: true }) return (null, items[i]);
            var later = items.Count - i - 1;
            return (Failed(received, before, failure, attempts: 0) with { Waiting = later, LastWaiting = later > 0 ? items[^1].Event.Id : null }, null);
        }

        return default;
    }

    private async Task<Failure?> TryAsync(List<FeedEvent> events)
    {
        using var limit = new CancellationTokenSource(settings.Timeout, time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, owned.Lost);
        try
        {
            await handle(events, owned.Term, over.Token).ConfigureAwait(false);
            foreach (var received in events) SubscriberInstruments.Handled(settings.Name, Now - received.At);
            return null;
        }
        catch (Exception exception)
        {
            owned.Lost.ThrowIfCancellationRequested();
            if (exception is not DeliveryException { IsOpen: true }) SubscriberInstruments.Failed(settings.Name, events.Count);
            return new Failure(exception, exception is OutageException or ActorsException { IsTransient: true }, (exception as OutageException)?.RetryAfter);
        }
    }

    /// <summary>Reports the progress, and adopts what operators have decided.</summary>
    private async Task SyncAsync(CancellationToken cancellationToken, string? fault = null)
    {
        var isFirst = _lane is null;
        var saves = !isFirst && (_handled || _failed.HasChanges || time.GetElapsedTime(_saved) >= IdleSavePeriod);
        var (changed, resolved) = _failed.Changes();
        var lane = await actors.Subscriptions.SyncAsync(
            settings.Name,
            new SyncLane
            {
                Lane = owned.Partition,
                Term = owned.Term,
                Epoch = _lane?.Epoch ?? 0,
                Position = saves ? _reader.Position : null,
                Failed = changed,
                Resolved = resolved,
                Fault = fault,
                Reports = _lane?.Reports ?? 0,
            },
            cancellationToken).ConfigureAwait(false);

        // Fewer reports than before: a backup was restored, and its events are other ones than those that were handled since.
        if (isFirst || lane.Epoch != _lane!.Epoch || lane.Reports < _lane.Reports)
        {
            _reader.Seek(lane.Position);
            _suspects = 0;
        }

        _lane = lane;
        _failed.Adopt(lane.Failed);
        _synced = time.GetTimestamp();
        if (saves || isFirst) (_saved, _handled) = (_synced, false);
    }

    /// <summary>An event, and the cursor before it.</summary>
    private sealed record Item(FeedEvent Event, string Before);

    /// <summary>Why an event was not handled, and when to retry it if not as usual. An outage says nothing about the event.</summary>
    private sealed record Failure(Exception Exception, bool IsOutage, TimeSpan? RetryAfter);
}
