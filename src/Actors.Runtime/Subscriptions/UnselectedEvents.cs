using System.Collections.Immutable;
using Actors.Feed;
using Actors.Records;
using Actors.Storage;

namespace Actors.Subscriptions;

/// <summary>A subscription, as the retention of events calls it.</summary>
[Alias("Actors.Subscriptions.IPassingGrain")]
internal interface IPassingGrain : IGrainWithStringKey
{
    /// <summary>Moves cursors. Returns false, and moves none, if the subscription has changed since they were read.</summary>
    [Alias("Pass")]
    Task<bool> PassAsync(long revision, ImmutableArray<CursorMove> moves, CancellationToken cancellationToken);
}

/// <summary>Moves a cursor past events that it does not need.</summary>
/// <param name="Lane">The lane's number.</param>
/// <param name="Backlog">The id of the backlog that has the cursor; null for the lane's position.</param>
/// <param name="From">The cursor as it was read.</param>
/// <param name="To">The new one.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.CursorMove")]
internal sealed record CursorMove(
    [property: Id(0)] int Lane, [property: Id(1)] Guid? Backlog, [property: Id(2)] string From, [property: Id(3)] string To);

/// <summary>
/// Moves a subscription past old events that it does not select, before they are deleted. Otherwise one that was paused or had no owner
/// for a month would stop, although it has missed nothing.
/// </summary>
internal sealed class UnselectedEvents(IGrainFactory grains)
{
    private const int PageSize = 1000;

    /// <summary>A new epoch makes the owners continue from the new cursors, because their own are about to expire.</summary>
    internal static Decision<SubscriptionState, bool> Pass(
        RecordImage<SubscriptionState> image, long revision, ImmutableArray<CursorMove> moves)
    {
        if (image.State is not { } state || state.Revision != revision) return Decide.Keep<SubscriptionState, bool>(false);

        var lanes = state.Lanes;
        foreach (var move in moves)
        {
            if (Apply(lanes[move.Lane], move) is not { } moved) return Decide.Keep<SubscriptionState, bool>(false);
            lanes = lanes.SetItem(move.Lane, moved);
        }

        return Decide.Write(state with { Epoch = image.VersionAfter(), Lanes = lanes }, true);
    }

    /// <summary>Passes those from before a time. Returns false if that must be tried again.</summary>
    internal async Task<bool> PassAsync(string name, SubscriptionState state, DateTimeOffset before, CancellationToken cancellationToken)
    {
        List<CursorMove> moves = [];
        foreach (var (number, lane) in state.Lanes.Index())
        {
            var slots = SlotRange.Split(state.Lanes.Length)[number];
            await AddAsync(backlog: null, lane.Position, read => slots.Contains(Slots.Of(read.Key)) && state.Events.Includes(read));
            foreach (var backlog in lane.Failed)
            {
                await AddAsync(backlog.Id, backlog.After, read => IsNeeded(backlog, read, state.Events));
            }

            async Task AddAsync(Guid? backlog, string from, Func<FeedEvent, bool> isNeeded)
            {
                var to = await FindEndAsync(from, isNeeded, before, cancellationToken);
                if (to != from) moves.Add(new CursorMove(number, backlog, from, to));
            }
        }

        var subscription = grains.GetRecordGrain<IPassingGrain>(GrainTypes.Subscription, name);
        return moves.Count == 0 || await subscription.PassAsync(state.Revision, [.. moves], cancellationToken);
    }

    /// <summary>A backlog must find its first and last event, also if they are no longer selected.</summary>
    private static bool IsNeeded(FailedEvent backlog, FeedEvent read, EventSelection events)
    {
        if (backlog.Undelivered == 0 || read.Id == backlog.Id || read.Id == backlog.LastId) return true;
        return (read.Kind, read.Key) == (backlog.Kind, backlog.Key) && events.Includes(read);
    }

    /// <summary>Returns null if the cursor is no longer the one that was read.</summary>
    private static LaneState? Apply(LaneState lane, CursorMove move)
    {
        if (move.Backlog is null) return lane.Position == move.From ? lane with { Position = move.To } : null;
        if (lane.Failed.FirstOrDefault(one => one.Id == move.Backlog && one.After == move.From) is not { } backlog) return null;

        var moved = backlog with { After = move.To, Cursor = backlog.IsPassed ? move.To : backlog.Cursor };
        return lane with { Failed = lane.Failed.Replace(backlog, moved) };
    }

    private async Task<string> FindEndAsync(
        string cursor, Func<FeedEvent, bool> isNeeded, DateTimeOffset before, CancellationToken cancellationToken)
    {
        var feed = grains.GetRecordGrain<IFeedGrain>(GrainTypes.Feed, "0");
        while (true)
        {
            // The cursor must pass the events of all lanes. Only a read by lane gets the former names of events.
            var request = new ReadFeed { After = cursor, Lane = new FeedLane(0, 1), Limit = PageSize, PassesLostEvents = true };
            var page = await feed.ReadAsync(request, cancellationToken);
            if (page.Refusal is not null || page.Events.All(read => read.At >= before)) return cursor;
            foreach (var read in page.Events)
            {
                if (isNeeded(read)) return cursor;
                cursor = read.Cursor;
            }
        }
    }
}
