using System.Collections.Immutable;
using Actors.Feed;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Subscriptions;

/// <summary>Holds the events that the lanes of a subscription offer at the moment. Each lane offers one event of a key at a time, so their order is kept.</summary>
[Reentrant, GrainType(GrainTypes.SubscriptionPull)]
internal sealed class PullGrain(StoreRecords store, TimeProvider time, SiloEnding ending) : Grain, IPullGrain, IPolledGrain
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    /// <summary>After this time without a call, the lane has ended, and another one offers its events.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromSeconds(30);

    private static readonly Refusal OlderClient = new(
        ActorsErrorCode.InvalidRequest, "This client has an earlier release of Actors than the silos. Update its packages.");

    private readonly OrderedDictionary<Guid, Offer> _offers = [];
    private readonly PullAttempts _attempts = new(time);
    private TaskCompletionSource _offered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ActivationEnding Ending { get; } = new();

    private bool EndsWaits => ending.Begun.IsCancellationRequested || Ending.Begun.IsCancellationRequested;

    public async Task<OfferReply> OfferAsync(OfferEvent command, CancellationToken cancellationToken)
    {
        var offer = FindOrAdd(command);
        var began = offer.SeenAt = time.GetTimestamp();
        await WaitAsync(Task.WhenAny(offer.Taken.Task, offer.Ended.Task), WaitMax, cancellationToken);
        if (offer.TakenAt is { } taken)
        {
            var left = TimeSpan.FromTicks(Math.Min(Left(WaitMax, began).Ticks, Left(command.Timeout, taken).Ticks));
            if (left > TimeSpan.Zero) await WaitAsync(offer.Ended.Task, left, cancellationToken);
        }

        var reply = offer.Ended.Task.IsCompleted ? await offer.Ended.Task : Unanswered(offer, command.Timeout);
        if (reply.Status != OfferStatus.Taken && _offers.GetValueOrDefault(command.Event.Id) == offer) _offers.Remove(command.Event.Id);
        return reply;
    }

    public async Task<PulledEvents> TakeAsync(TakeEvents command, CancellationToken cancellationToken)
    {
        if (command.Attempt < 1) return new PulledEvents([], OlderClient);
        var started = time.GetTimestamp();
        _attempts.Note(command);
        while (true)
        {
            // Lanes notice a pause, a change or a deletion later than the operator's next request arrives.
            var state = await ReadAsync(cancellationToken);
            if (state is not { To.IsPulled: true }) return new PulledEvents([], Refuse(state));

            // The events would be lost with the reply until their time is over.
            cancellationToken.ThrowIfCancellationRequested();
            if (_attempts.IsOvertaken(command)) return new PulledEvents([]);
            var events = state.Status == SubscriptionStatus.Active ? Take(state, command) : [];
            var left = Left(command.Wait, started);
            if (!events.IsEmpty || left <= TimeSpan.Zero || EndsWaits) return new PulledEvents(events);
            await WaitAsync(_offered.Task, left < WaitMax ? left : WaitMax, cancellationToken);
        }
    }

    public Task<int> AcknowledgeAsync(AcknowledgeEvents command, CancellationToken cancellationToken) => Task.FromResult(
        command.Handled.Count(id => End(id, new OfferReply(OfferStatus.Handled)))
        + command.Failed.Count(id => End(id, new OfferReply(OfferStatus.Failed, command.Error ?? "The consumer could not handle the event."))));

    private static bool HaveSameKey(FeedEvent left, FeedEvent right) => left.Key == right.Key && left.Kind == right.Kind;

    private TimeSpan Left(TimeSpan limit, long since) => limit - time.GetElapsedTime(since);

    private Offer FindOrAdd(OfferEvent command)
    {
        _offered.TrySetResult();
        _offered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        if (_offers.GetValueOrDefault(command.Event.Id) is { } known && known.CanContinue(command))
        {
            known.Command = command;
            return known;
        }

        // A lane offers one event of a key. Any other is from an earlier owner, and would come out of order.
        var stale = _offers.Values.FirstOrDefault(other => other.TakenAt is null && HaveSameKey(other.Event, command.Event));
        if (stale is not null) _offers.Remove(stale.Event.Id);
        return _offers[command.Event.Id] = new Offer(command);
    }

    private OfferReply Unanswered(Offer offer, TimeSpan timeout)
    {
        if (offer.TakenAt is not { } taken) return new OfferReply(OfferStatus.Open);
        if (Left(timeout, taken) > TimeSpan.Zero) return new OfferReply(OfferStatus.Taken);
        return new OfferReply(OfferStatus.Failed, $"The event was pulled, but not acknowledged within {timeout.TotalSeconds} s.");
    }

    private ImmutableArray<FeedEvent> Take(SubscriptionState current, TakeEvents command)
    {
        foreach (var (id, _) in _offers.Where(one => Left(Kept, one.Value.SeenAt) < TimeSpan.Zero).ToList()) _offers.Remove(id);
        var open = _offers.Values
            .Where(offer => offer.IsOpenFor(current, command.Pull))
            .OrderBy(offer => offer.TakenAt is null)
            .Take(command.Max)
            .ToList();
        foreach (var offer in open) offer.Take(command.Pull, time.GetTimestamp());
        return [.. open.Select(offer => offer.Event)];
    }

    private bool End(Guid id, OfferReply reply) => _offers.TryGetValue(id, out var offer) && offer.Ended.TrySetResult(reply);

    /// <summary>Waits for a task, but not longer than the silo runs.</summary>
    private async Task WaitAsync(Task task, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, ending.Begun, Ending.Begun);
        await task.WaitAsync(limit, time, over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    private async Task<SubscriptionState?> ReadAsync(CancellationToken cancellationToken)
    {
        var key = RecordKey.Create(GrainTypes.Subscription, this.GetPrimaryKeyString());
        var read = await store.AskAsync(one => one.ReadAsync(key, cancellationToken));
        return read.Record is null ? null : SubscriptionState.Type.Read(read.Record);
    }

    /// <summary>Says why there will never be events here.</summary>
    private Refusal Refuse(SubscriptionState? state)
    {
        var name = this.GetPrimaryKeyString();
        return state is null
            ? new Refusal(ActorsErrorCode.NotFound, $"There is no subscription '{name}'. Create it with PUT, and with 'pull' in 'to'.")
            : new Refusal(
                ActorsErrorCode.SubscriptionConflict,
                $"The events of the subscription '{name}' are delivered. Only one with 'pull' in 'to' has events to pull.");
    }

    private sealed class Offer(OfferEvent first)
    {
        private Guid? _takenBy;

        /// <summary>The last call that has offered the event.</summary>
        internal OfferEvent Command { get; set; } = first;

        internal FeedEvent Event => Command.Event;

        internal long SeenAt { get; set; }

        internal long? TakenAt { get; private set; }

        internal TaskCompletionSource Taken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource<OfferReply> Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal bool IsOpenFor(SubscriptionState current, Guid pull)
        {
            if (Ended.Task.IsCompleted) return false;
            if (_takenBy is { } taker && taker != pull) return false;

            // A purge or a seek begins a new epoch. The lane has not noticed it yet, and may offer contents that were erased.
            if (Command.Epoch < current.Epoch) return false;
            return Command.Configuration?.Serves(current.Configuration) is not false;
        }

        internal bool CanContinue(OfferEvent next)
        {
            // What a consumer does for a deleted subscription says nothing about its successor.
            if (next.Configuration?.KeySalt != Command.Configuration?.KeySalt) return false;

            // A later delivery takes over an event that is still in work. One that has ended must come again, as after a seek.
            return next.Delivery == Command.Delivery || !Ended.Task.IsCompleted;
        }

        internal void Take(Guid pull, long now)
        {
            (_takenBy, TakenAt) = (pull, now);
            Taken.TrySetResult();
        }
    }
}
