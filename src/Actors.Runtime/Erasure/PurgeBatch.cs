using System.Collections.Immutable;
using Actors.Jobs;
using Actors.Records;
using Actors.Storage;

namespace Actors.Erasure;

/// <summary>Removes the contents of some records from the whole store. README.md has the steps, and why they can be repeated.</summary>
internal sealed class PurgeBatch(
    StoreRecords rows,
    StoreListings listings,
    StoreAdministration store,
    IGrainFactory grains,
    JobRouter jobs,
    TimeProvider time)
{
    internal const int SizeMax = 500;

    private const int CallsMax = 50;

    /// <summary>Other silos read the end of the feed every 100 ms, and then drop the events that they have in memory.</summary>
    private static readonly TimeSpan TailDelay = TimeSpan.FromMilliseconds(500);

    private StoreEraser Eraser => store.Eraser;

    internal async Task<Dictionary<RecordKey, Clearing>> EraseAsync(
        ImmutableArray<PurgeTarget> targets, ClearRecord request, CancellationToken cancellationToken)
    {
        var clearings = new Dictionary<RecordKey, Clearing>();
        foreach (var keys in targets.Select(target => RecordKey.Create(target.Kind, target.Key)).Chunk(CallsMax))
        {
            await Task.WhenAll(keys.Select(key => UnreadableRecords.EmptyAsync(rows, key, request, time, cancellationToken)));
            var calls = keys.Select(key => ClearAsync(key, request, cancellationToken));
            foreach (var (key, clearing) in keys.Zip(await Task.WhenAll(calls))) clearings.Add(key, clearing);
        }

        var records = clearings.Where(one => one.Value.Version > 0).ToDictionary(one => one.Key, one => one.Value.Version);
        if (records.Count == 0) return clearings;

        // A move could copy what is about to be erased to a place that was already searched.
        var rest = await FindRestAsync(cancellationToken);
        var eraser = Eraser;
        await EraseEventsAsync(eraser, records, cancellationToken);
        var steps = clearings.Values.SelectMany(clearing => clearing.Steps);
        await eraser.EraseReceiptsAsync(records, steps, PurgedReceipts.Clean, PurgedReceipts.Undecryptable, cancellationToken);
        if (await FindRestAsync(cancellationToken) != rest) throw SlotsMove();
        await CompactAsync(cancellationToken);
        return clearings;
    }

    /// <summary>Empties the receipts of the steps of sagas that had a tag, and were deleted after their retention.</summary>
    internal async Task EraseTracedAsync(string tagMark, CancellationToken cancellationToken)
    {
        var rest = await FindRestAsync(cancellationToken);
        await Eraser.EraseTracedAsync(tagMark, PurgedReceipts.Clean(stored: null), cancellationToken);
        if (await FindRestAsync(cancellationToken) != rest) throw SlotsMove();

        // Also if nothing was left: until its last stage, the purge's own row has had the tag.
        await CompactAsync(cancellationToken);
    }

    private Task CompactAsync(CancellationToken cancellationToken) => Eraser.CompactAsync(cancellationToken);

    private static RecordFaultException SlotsMove()
        => new(ActorsErrorCode.Overloaded, "Slots are moving between databases. The purge continues when their plan has ended.");

    private async Task<Clearing> ClearAsync(RecordKey key, ClearRecord request, CancellationToken cancellationToken)
        => await jobs.IncludesAsync(key, cancellationToken)
            ? await jobs.ClearAsync(key, request)
            : await grains.GetRecordGrain<IClearedGrain>(key.Kind, key.Key).ClearAsync(request, cancellationToken);

    private async Task<string> FindRestAsync(CancellationToken cancellationToken)
        => await store.Growth.FindRestAsync(cancellationToken) ?? throw SlotsMove();

    private async Task EraseEventsAsync(StoreEraser eraser, Dictionary<RecordKey, long> records, CancellationToken cancellationToken)
    {
        var deadLetters = PurgedDeliveries.DeadLettersOf(records.Keys);
        var erased = await eraser.EraseEventsAsync(records, deadLetters, cancellationToken);
        var affected = await PurgedDeliveries.FindAsync(listings, records.Keys, erased, cancellationToken);
        ImmutableArray<PurgeTarget> targets = [.. records.Keys.Select(key => new PurgeTarget(key.Kind, key.Key))];
        foreach (var name in await PurgedRuns.FindAsync(listings, targets, cancellationToken))
        {
            await grains.GetRecordGrain<IRereadingGrain>(GrainTypes.Schedule, name).RereadAsync(targets, cancellationToken);
        }

        if (affected.Count == 0) return;

        await Task.Delay(TailDelay, time, cancellationToken);
        foreach (var name in affected)
        {
            await grains.GetRecordGrain<IRereadingGrain>(GrainTypes.Subscription, name).RereadAsync(targets, cancellationToken);
        }

        // Until now, these subscriptions could report dead letters that quote the events.
        await eraser.EraseEventsAsync(records, deadLetters, cancellationToken);
    }
}
