using Actors.Feed;
using Actors.Records;

namespace Actors.Subscriptions;

/// <summary>Reads from the feed how far subscriptions are behind.</summary>
internal sealed class SubscriptionLagReader(IGrainFactory grains)
{
    private const int PageSize = 1000;

    /// <summary>The position of a busy lane is just before its oldest event, so a short page finds that.</summary>
    private const int FirstPageSize = 64;

    private static readonly TimeSpan IdleValidity = SubscriptionRules.IdleSavePeriod * 1.5;

    private IFeedGrain Feed => grains.GetRecordGrain<IFeedGrain>(GrainTypes.Feed, "0");

    /// <summary>
    /// The lanes whose owners have not reported lately that they have nothing to do. Only for these the feed must be read.
    /// </summary>
    internal static IEnumerable<int> BusyLanes(SubscriptionState state, DateTimeOffset now)
    {
        var lanes = Enumerable.Range(0, state.Lanes.Length);
        return state.Status == SubscriptionStatus.Active ? lanes.Where(lane => !IsIdle(state.Lanes[lane])) : lanes;

        bool IsIdle(LaneState lane) => lane.IdleAt is { } at && (now - at).Duration() < IdleValidity;
    }

    /// <summary>Counts the events after the positions of all lanes, up to the limit of the lag.</summary>
    internal Task<UnreadEvents> CountAsync(SubscriptionState state, CancellationToken cancellationToken)
        => ReadAsync(state, Enumerable.Range(0, state.Lanes.Length), SubscriptionRules.LagMax, cancellationToken);

    /// <summary>Finds the oldest event after the positions of the busy lanes.</summary>
    internal Task<UnreadEvents> FindOldestAsync(SubscriptionState state, DateTimeOffset now, CancellationToken cancellationToken)
        => ReadAsync(state, BusyLanes(state, now), countMax: 0, cancellationToken);

    private async Task<UnreadEvents> ReadAsync(
        SubscriptionState state, IEnumerable<int> lanes, int countMax, CancellationToken cancellationToken)
    {
        var events = 0L;
        DateTimeOffset? oldest = null;
        foreach (var lane in lanes)
        {
            var (found, isEnd) = (0, false);
            var request = new ReadFeed
            {
                After = state.Lanes[lane].Position,
                Kind = state.Events.Kind,
                Types = state.Events.Types,
                Prefix = state.Events.Prefix,
                Lane = new FeedLane(lane, state.Lanes.Length),
                Limit = FirstPageSize,
                PassesLostEvents = true,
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

                oldest = Oldest(oldest, batch);
                found += batch.Events.Length;
                events += batch.Events.Length;
                isEnd = !batch.HasMore;
                request = request with { After = batch.Next, Limit = PageSize };
            }
        }

        return new UnreadEvents(events, oldest);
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
            var batch = await ReadFirstAsync(position, cancellationToken);
            if (batch.Refusal is not null) return DateTimeOffset.UnixEpoch;
            oldest = Oldest(oldest, batch);
        }

        return oldest;
    }

    /// <summary>Whether events were deleted that a lane has not read.</summary>
    internal async Task<bool> HasLostAsync(LaneState lane, CancellationToken cancellationToken)
        => (await ReadFirstAsync(lane.Position, cancellationToken)).Refusal?.Code == ActorsErrorCode.CursorExpired;

    // A batch has the events of one database after those of another, so its first one need not be the oldest.
    private static DateTimeOffset? Oldest(DateTimeOffset? known, FeedBatch batch)
        => batch.Events.Select(read => (DateTimeOffset?)read.At).Append(known).Min();

    private Task<FeedBatch> ReadFirstAsync(string? position, CancellationToken cancellationToken)
        => Feed.ReadAsync(new ReadFeed { After = position, Limit = 1, PassesLostEvents = true }, cancellationToken);
}
