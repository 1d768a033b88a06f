using Actors.Feed;
using Actors.Records;

namespace Actors.Subscriptions;

/// <summary>Reads from the feed how far subscriptions are behind.</summary>
internal sealed class SubscriptionLagReader(IGrainFactory grains)
{
    private const int PageSize = 1000;

    private IFeedGrain Feed => grains.GetRecordGrain<IFeedGrain>(GrainTypes.Feed, "0");

    /// <summary>Finds the oldest event that is not handled yet, and counts these events up to <paramref name="countMax"/>.</summary>
    internal async Task<SubscriptionLag> ReadAsync(SubscriptionState state, DateTimeOffset now, int countMax, CancellationToken cancellationToken)
    {
        var (events, oldest) = (0L, now);
        for (var lane = 0; lane < state.Lanes.Length; lane++)
        {
            var (found, isEnd) = (0, false);
            var request = new ReadFeed
            {
                After = state.Lanes[lane].Position,
                Kind = state.Events.Kind,
                Types = state.Events.Types,
                Prefix = state.Events.Prefix,
                Lane = new FeedLane(lane, state.Lanes.Length),
                Limit = PageSize,
            };
            while (!isEnd && (found == 0 || events < countMax))
            {
                var batch = await Feed.ReadAsync(request, cancellationToken);
                if (batch.Refusal is not null && request.After is not "")
                {
                    // Events were deleted before they were handled, so the lane is behind by all that are left.
                    request = request with { After = "" };
                    continue;
                }

                if (found == 0 && batch.Events is [var first, ..] && first.At < oldest) oldest = first.At;
                found += batch.Events.Length;
                events += batch.Events.Length;
                isEnd = !batch.HasMore;
                request = request with { After = batch.Next };
            }
        }

        return new SubscriptionLag(Math.Min(events, countMax), now - oldest);
    }

    /// <summary>
    /// Returns when the oldest event was committed that the subscription still needs, of any kind; null if it needs none. If it has lost events, it needs
    /// all that are left.
    /// </summary>
    internal async Task<DateTimeOffset?> NeedsSinceAsync(SubscriptionState state, CancellationToken cancellationToken)
    {
        DateTimeOffset? oldest = null;
        foreach (var position in state.Lanes.SelectMany(lane => lane.Failed.Select(failed => failed.After).Append(lane.Position)).Distinct())
        {
            var batch = await Feed.ReadAsync(new ReadFeed { After = position, Limit = 1 }, cancellationToken);
            if (batch.Refusal is not null) return DateTimeOffset.UnixEpoch;
            if (batch.Events is [var first, ..] && (oldest is null || first.At < oldest)) oldest = first.At;
        }

        return oldest;
    }

    /// <summary>Whether events were deleted that a lane has not read.</summary>
    internal async Task<bool> HasLostAsync(LaneState lane, CancellationToken cancellationToken)
        => (await Feed.ReadAsync(new ReadFeed { After = lane.Position, Limit = 1 }, cancellationToken)).Refusal?.Code == ActorsErrorCode.CursorExpired;
}
