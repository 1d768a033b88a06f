using Actors.Feed;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;
using Orleans.Concurrency;

namespace Actors.Subscriptions;

/// <summary>Holds the events that the lanes of a subscription offer at the moment. Each lane offers one event of a key at a time, so their order is kept.</summary>
[Reentrant, GrainType(GrainTypes.SubscriptionPull)]
internal sealed class PullGrain(IRecordStore store, TimeProvider time, SiloEnding ending) : Grain, IPullGrain
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    /// <summary>After this time without a call, the lane has ended, and another one offers its events.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromSeconds(30);

    private readonly OrderedDictionary<Guid, Offer> _offers = [];
    private TaskCompletionSource _offered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public async Task<OfferReply> OfferAsync(OfferEvent command, CancellationToken cancellationToken)
    {
        var id = command.Event.Id;
        if (!_offers.TryGetValue(id, out var offer))
        {
            // A lane offers one event of a key. Any other is from an earlier owner, and would come out of order.
            var stale = _offers.Values.FirstOrDefault(other => other.TakenAt is null && HaveSameKey(other.Event, command.Event));
            if (stale is not null) _offers.Remove(stale.Event.Id);
            _offers.Add(id, offer = new Offer(command.Event));
            _offered.TrySetResult();
            _offered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        offer.SeenAt = time.GetTimestamp();
        await WaitAsync(offer.Ended.Task, WaitMax, cancellationToken);
        var reply = offer.Ended.Task.IsCompletedSuccessfully ? await offer.Ended.Task
            : offer.TakenAt is not { } taken ? new OfferReply(OfferStatus.Open)
            : time.GetElapsedTime(taken) < command.Timeout ? new OfferReply(OfferStatus.Taken)
            : new OfferReply(OfferStatus.Failed, $"The event was pulled, but not acknowledged within {command.Timeout.TotalSeconds} s.");
        if (reply.Status != OfferStatus.Taken && _offers.GetValueOrDefault(id) == offer) _offers.Remove(id);
        return reply;
    }

    public async Task<PulledEvents> TakeAsync(TakeEvents command, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            foreach (var (id, _) in _offers.Where(one => time.GetElapsedTime(one.Value.SeenAt) > Kept).ToList()) _offers.Remove(id);
            var open = _offers.Values.Where(offer => offer.TakenAt is null && !offer.Ended.Task.IsCompleted).Take(command.Max).ToList();
            foreach (var offer in open) offer.TakenAt = time.GetTimestamp();
            var left = command.Wait - time.GetElapsedTime(started);
            if (open.Count > 0) return new PulledEvents([.. open.Select(offer => offer.Event)]);
            if (await FindRefusalAsync(cancellationToken) is { } refusal) return new PulledEvents([], refusal);
            if (left <= TimeSpan.Zero || ending.Begun.IsCancellationRequested) return new PulledEvents([]);
            await WaitAsync(_offered.Task, left < WaitMax ? left : WaitMax, cancellationToken);

            // The events would be lost with the reply until their time is over.
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    public Task<int> AcknowledgeAsync(AcknowledgeEvents command, CancellationToken cancellationToken) => Task.FromResult(
        command.Handled.Count(id => End(id, new OfferReply(OfferStatus.Handled)))
        + command.Failed.Count(id => End(id, new OfferReply(OfferStatus.Failed, command.Error ?? "The consumer could not handle the event."))));

    private static bool HaveSameKey(FeedEvent left, FeedEvent right) => left.Key == right.Key && left.Kind == right.Kind;

    private bool End(Guid id, OfferReply reply) => _offers.TryGetValue(id, out var offer) && offer.Ended.TrySetResult(reply);

    /// <summary>Waits for a task, but not longer than the silo runs.</summary>
    private async Task WaitAsync(Task task, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, ending.Begun);
        await task.WaitAsync(limit, time, over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    /// <summary>Returns why there will never be events here, or null.</summary>
    private async Task<Refusal?> FindRefusalAsync(CancellationToken cancellationToken)
    {
        var name = this.GetPrimaryKeyString();
        var record = await store.AskAsync(one => one.ReadAsync(RecordKey.Create(GrainTypes.Subscription, name), cancellationToken));
        return record.Record is null ? new Refusal(ActorsErrorCode.NotFound, $"There is no subscription '{name}'. Create it with PUT, and with 'pull' in 'to'.")
            : StoredRows.Read<SubscriptionState>(record.Record).To is { IsPulled: true } ? null
            : new Refusal(ActorsErrorCode.SubscriptionConflict, $"The events of the subscription '{name}' are delivered. Only one with 'pull' in 'to' has events to pull.");
    }

    private sealed class Offer(FeedEvent received)
    {
        internal FeedEvent Event { get; } = received;

        internal long SeenAt { get; set; }

        internal long? TakenAt { get; set; }

        internal TaskCompletionSource<OfferReply> Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
