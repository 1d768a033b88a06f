using Actors.Records;
using Actors.Storage;

namespace Actors.Subscriptions;

/// <summary>
/// Decides the registration of a subscriber whose host has already caused events. See "A late registration" in
/// Actors.Client/Subscriptions/Lanes/README.md.
/// </summary>
internal static class LateRegistration
{
    /// <summary>Whether a subscriber selects events that its subscription lacks.</summary>
    internal static bool AddsEvents(SubscriptionState state, OpenSubscription command)
    {
        if (state.To is not null || command.To is not null) return false;
        return !state.Configuration.Serves(new SubscriptionConfiguration { Events = command.Events, Filters = command.Filters });
    }

    /// <summary>Stores the subscriber's selection if it adds events, and moves the lanes back if they may have passed over some.</summary>
    /// <param name="image">The record of a subscription that exists.</param>
    /// <param name="command">The command, with <see cref="OpenSubscription.LateSince"/>.</param>
    /// <param name="hostStart">The cursor of that time.</param>
    /// <param name="describe">Describes the new state.</param>
    internal static Decision<SubscriptionState, SubscriptionReply> Open(
        RecordImage<SubscriptionState> image,
        OpenSubscription command,
        FeedCursor hostStart,
        Func<SubscriptionState, SubscriptionDescription> describe)
    {
        var state = image.State!;
        if (AddsEvents(state, command))
        {
            state = state with { Events = command.Events, Filters = command.Filters };
        }
        else if (state.SelectedSince is null || state.SelectedSince <= command.LateSince)
        {
            return Decide.Keep<SubscriptionState, SubscriptionReply>(new SubscriptionReply.Done(describe(state)));
        }

        var next = state with
        {
            Epoch = image.VersionAfter(),
            Revision = image.VersionAfter(),
            SelectedSince = command.LateSince,
            Lanes = [.. state.Lanes.Select(lane => GoBack(lane, hostStart))],
        };
        return Decide.Write<SubscriptionState, SubscriptionReply>(next, new SubscriptionReply.Done(describe(next)));
    }

    /// <summary>A backlog that begins after the cursor is dropped, because the lane reads all its events again.</summary>
    private static LaneState GoBack(LaneState lane, FeedCursor to)
    {
        var earlier = lane.Failed.Where(backlog => BeginsBefore(backlog.After, to));
        return lane with
        {
            Position = Earlier(lane.Position, to),
            Failed = [.. earlier.Select(backlog => backlog with { After = Earlier(backlog.After, to) })],
            IdleAt = null,
        };
    }

    private static bool BeginsBefore(string cursor, FeedCursor other)
    {
        var positions = Parse(cursor).Positions;
        return other.Positions.Any(database => positions.GetValueOrDefault(database.Key) < database.Value);
    }

    /// <summary>Returns the cursor with the earlier position in each database.</summary>
    private static string Earlier(string cursor, FeedCursor other)
    {
        var earlier = FeedCursor.Start;
        foreach (var (database, position) in Parse(cursor).Positions)
        {
            // A database that the other cursor lacks was removed, and has no events to go back for.
            var limit = other.Positions.GetValueOrDefault(database, position);
            earlier = earlier.With(database, limit < position ? limit : position);
        }

        return earlier.ToString();
    }

    private static FeedCursor Parse(string cursor) => FeedCursor.TryParse(cursor) ?? FeedCursor.Start;
}
