using System.Collections.Immutable;
using Actors.Feed;
using Actors.Records;
using Actors.Storage;

namespace Actors.Subscriptions;

/// <summary>A subscription, as the retention of events calls it.</summary>
[Alias("Actors.Subscriptions.IPassingGrain")]
internal interface IPassingGrain : IGrainWithStringKey
{
    /// <summary>Moves the positions of the lanes. Returns false if the subscription has changed since they were read.</summary>
    [Alias("Pass")]
    Task<bool> PassAsync(long revision, ImmutableArray<string> from, ImmutableArray<string> to, CancellationToken cancellationToken);
}

/// <summary>
/// Moves a subscription past old events that it does not select, before they are deleted. Otherwise one that was paused or had no owner
/// for a month would stop, although it has missed nothing.
/// </summary>
internal sealed class UnselectedEvents(IGrainFactory grains)
{
    private const int PageSize = 1000;

    /// <summary>A new epoch makes the owners continue from the new positions, because their own are about to expire.</summary>
    internal static Decision<SubscriptionState, bool> Pass(
        RecordImage<SubscriptionState> image, long revision, ImmutableArray<string> from, ImmutableArray<string> to)
    {
        if (image.State is not { } state || state.Revision != revision) return Decide.Keep<SubscriptionState, bool>(false);
        var hasMoved = state.Lanes.Index().Any(lane => to[lane.Index] != from[lane.Index] && lane.Item.Position != from[lane.Index]);
        if (hasMoved) return Decide.Keep<SubscriptionState, bool>(false);

        var lanes = state.Lanes.Select((lane, number) => to[number] == from[number] ? lane : lane with { Position = to[number] });
        return Decide.Write(state with { Epoch = image.VersionAfter(), Lanes = [.. lanes] }, true);
    }

    /// <summary>Passes those from before a time. Returns false if that must be tried again.</summary>
    internal async Task<bool> PassAsync(string name, SubscriptionState state, DateTimeOffset before, CancellationToken cancellationToken)
    {
        ImmutableArray<string> from = [.. state.Lanes.Select(lane => lane.Position)];
        var to = from;
        for (var lane = 0; lane < from.Length; lane++) to = to.SetItem(lane, await FindEndAsync(state, lane, before, cancellationToken));
        if (to.SequenceEqual(from)) return true;
        return await grains.GetRecordGrain<IPassingGrain>(GrainTypes.Subscription, name).PassAsync(state.Revision, from, to, cancellationToken);
    }

    /// <summary>Reads the events of all lanes, because the position must also pass those of the others.</summary>
    private async Task<string> FindEndAsync(SubscriptionState state, int lane, DateTimeOffset before, CancellationToken cancellationToken)
    {
        var feed = grains.GetRecordGrain<IFeedGrain>(GrainTypes.Feed, "0");
        var slots = SlotRange.Split(state.Lanes.Length)[lane];
        var position = state.Lanes[lane].Position;
        while (true)
        {
            // A lane of all keys gets the former names of events too.
            var request = new ReadFeed { After = position, Lane = new FeedLane(0, 1), Limit = PageSize, PassesLostEvents = true };
            var page = await feed.ReadAsync(request, cancellationToken);
            if (page.Refusal is not null || page.Events.All(read => read.At >= before)) return position;
            foreach (var read in page.Events)
            {
                if (slots.Contains(Slots.Of(read.Key)) && state.Events.Includes(read)) return position;
                position = read.Cursor;
            }
        }
    }
}
