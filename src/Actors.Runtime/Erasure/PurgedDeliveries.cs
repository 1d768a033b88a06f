using System.Collections.Immutable;
using Actors.Feed;
using Actors.Records;
using Actors.Storage;
using Actors.Subscriptions;

namespace Actors.Erasure;

/// <summary>A subscription or a schedule, as a purge calls it.</summary>
[Alias("Actors.Erasure.IRereadingGrain")]
internal interface IRereadingGrain : IGrainWithStringKey
{
    /// <summary>Forgets what it has of these records. The lanes of a subscription read their undelivered events again.</summary>
    [Alias("Reread")]
    Task RereadAsync(ImmutableArray<PurgeTarget> records, CancellationToken cancellationToken);
}

/// <summary>What subscriptions have of purged events: their data in the memory of lanes, and errors that can quote it.</summary>
internal static class PurgedDeliveries
{
    private const string Error = "The event was purged.";

    /// <summary>Returns the subscriptions that may not have delivered all of the erased events.</summary>
    /// <param name="store">The store.</param>
    /// <param name="records">The purged records.</param>
    /// <param name="erased">The last erased event of each record in each database.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    internal static async Task<List<string>> FindAsync(
        StoreListings store,
        ICollection<RecordKey> records,
        Dictionary<(RecordKey Key, string Database), FeedPosition> erased,
        CancellationToken cancellationToken)
    {
        var slots = SlotRange.Split(SubscriptionRules.Lanes);
        List<string> names = [];
        var rows = RecordScans.ByKey(store, new RecordQuery { Kind = GrainTypes.Subscription }, cancellationToken);
        await foreach (var (row, state) in rows.WithStates(store, SubscriptionState.Type))
        {
            var hasBacklog = state.Lanes.SelectMany(lane => lane.Failed)
                .Any(backlog => records.Contains(KeyOf(backlog)) || Quotes(backlog.Error, records));
            if (hasBacklog || erased.Any(last => IsBehind(state, last.Key.Key, last.Key.Database, last.Value)))
            {
                names.Add(row.Key.Key);
            }
        }

        return names;

        bool IsBehind(SubscriptionState state, RecordKey key, string database, FeedPosition last)
        {
            if (!new FeedFilter(state.Events.Kind, state.Events.Prefix).Matches(key, FeedEvent.PurgedType)) return false;
            var lane = state.Lanes.Zip(slots).First(pair => pair.Second.Contains(key.Slot)).First;
            return (FeedCursor.TryParse(lane.Position)?.Positions.GetValueOrDefault(database) ?? default) < last;
        }
    }

    /// <summary>A new epoch makes lanes start from their stored progress, and voids the reports that they have computed before.</summary>
    internal static Decision<SubscriptionState, bool> Reread(RecordImage<SubscriptionState> image, ImmutableArray<PurgeTarget> records)
    {
        if (image.State is not { } state) return Decide.Keep<SubscriptionState, bool>(false);

        var lanes = state.Lanes.Select(lane => lane with { IdleAt = null, Failed = [.. lane.Failed.Select(Forget)] });
        return Decide.Write(state with { Epoch = image.VersionAfter(), Lanes = [.. lanes] }, true);

        // The backlog stays, because it can also have events from after the purge.
        FailedEvent Forget(FailedEvent backlog)
        {
            if (records.Contains(new PurgeTarget(backlog.Kind, backlog.Key)))
            {
                return backlog with { Type = FeedEvent.PurgedType, Error = "", Attempts = 0, RetryAt = backlog.At };
            }

            return RefusalQuotes.Quotes(backlog.Error, records) ? backlog with { Error = RefusalQuotes.Purged } : backlog;
        }
    }

    /// <summary>The events that have reported dead letters of these records, or their refusals.</summary>
    internal static EventCopies DeadLettersOf(ICollection<RecordKey> records) => new(
        GrainTypes.Subscription,
        SubscriptionEvents.DeadLettered,
        data =>
        {
            var letter = StateJson.Read<DeadLetterEventData>(data);
            if (letter.Type != FeedEvent.PurgedType && records.Contains(RecordKey.Create(letter.Kind, letter.Key)))
            {
                return StateJson.Write(letter with { Type = FeedEvent.PurgedType, Error = Error });
            }

            return Quotes(letter.Error, records) ? StateJson.Write(letter with { Error = RefusalQuotes.Purged }) : null;
        });

    private static bool Quotes(string error, IEnumerable<RecordKey> records)
        => RefusalQuotes.Quotes(error, records.Select(key => new PurgeTarget(key.Kind, key.Key)));

    private static RecordKey KeyOf(FailedEvent backlog) => RecordKey.Create(backlog.Kind, backlog.Key);
}
