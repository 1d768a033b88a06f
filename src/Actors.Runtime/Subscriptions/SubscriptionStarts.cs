using Actors.Feed;
using Actors.Input;
using Actors.Records;
using Actors.Storage;
using Actors.Sweeping;
using Microsoft.Extensions.Options;

namespace Actors.Subscriptions;

/// <summary>Where a subscription starts or continues.</summary>
/// <param name="Cursor">The position.</param>
/// <param name="GapUntil">If events that were asked for may be deleted: the time of the oldest one that is kept.</param>
/// <param name="Refusal">Why it cannot start there.</param>
internal readonly record struct SubscriptionStart(string Cursor, DateTimeOffset? GapUntil = null, Refusal? Refusal = null);

/// <summary>Finds the position for a start such as a time, and whether events before it are missing.</summary>
internal sealed class SubscriptionStarts(StoreEvents store, EventNames names, IOptions<SweepOptions> options)
{
    internal static string ExplainGap(DateTimeOffset until)
        => $"It may have missed events, because those from before {until:O} are deleted. If it needs them, rebuild from the states.";

    /// <summary>Refuses no time: a subscriber must be able to start, however old its time has become.</summary>
    private async Task<SubscriptionStart> ResolveAsync(
        string? from, EventSelection? events, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var counted = EventQuery.Everything;
        if (events is not null && FeedStarts.ReadLast(from) is not null)
        {
            var renames = await names.ReadAsync().WaitAsync(cancellationToken);
            counted = new EventQuery(events.Kind, events.Prefix) { Types = FeedGrain.Widen(events.Kind, events.Types, renames) };
        }

        // The oldest event of today. A reader that begins at FeedCursor.Start would skip events that are purged before it reads them.
        var cursor = from?.Length == 0
            ? await store.AskAsync(one => one.FeedStartAsync(new FeedStart(DateTimeOffset.UnixEpoch), cancellationToken))
            : await FeedStarts.ResolveAsync(store, from, counted, cancellationToken);
        if (cursor is null) return new SubscriptionStart("", Refusal: FeedStarts.Refuse(from));

        var first = await store.AskAsync(one => one.ReadFeedAsync(cursor, new FeedFilter(), limit: 1, cancellationToken));
        if (first.Gone)
        {
            var expired = new Refusal(ActorsErrorCode.CursorExpired, "Events after this cursor were deleted. Choose a later one.");
            return new SubscriptionStart("", Refusal: expired);
        }

        if ((from?.Length == 0 ? DateTimeOffset.MinValue : TimeOf(from)) is not { } asked) return new SubscriptionStart(cursor.ToString());
        var keptSince = await KeptEvents.SinceAsync(store, now, cancellationToken);
        return new SubscriptionStart(cursor.ToString(), GapUntil: asked < keptSince ? keptSince : null);
    }

    /// <summary>For a new subscription.</summary>
    internal async Task<SubscriptionStart> ResolveAsync(OpenSubscription command, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var start = await ResolveAsync(command.From, command.Events, now, cancellationToken);

        // In a quiet store, the oldest event that is kept can be younger than the host, although none of its time was deleted.
        return command.StartsWithHost && !IsPastRetention(command.From, now) ? start with { GapUntil = null } : start;
    }

    /// <summary>Returns the cursor before the first event from a time on.</summary>
    internal Task<FeedCursor> FindCursorAsync(DateTimeOffset time, CancellationToken cancellationToken)
        => store.AskAsync(one => one.FeedStartAsync(new FeedStart(time), cancellationToken));

    /// <summary>For a seek, which is refused if its time is before the retention and events were deleted since.</summary>
    internal async Task<SubscriptionStart> ResolveSeekAsync(
        string? to, EventSelection? events, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var start = await ResolveAsync(to == SubscriptionRules.NextEvent ? null : to, events, now, cancellationToken);
        if (!IsPastRetention(to, now) || start.GapUntil is not { } keptSince) return start;

        var detail = $"Events from before {keptSince:O} are deleted. Nothing was changed. "
            + "Seek to a later time, or to \"\" for the oldest event that is kept.";
        return start with { Refusal = new Refusal(ActorsErrorCode.CursorExpired, detail).With("eventsKeptSince", $"{keptSince:O}") };
    }

    private bool IsPastRetention(string? start, DateTimeOffset now) => TimeOf(start) < now - options.Value.EventRetention;

    private static DateTimeOffset? TimeOf(string? start)
        => start is not null && TimeInput.TryRead(start, out var time, out _) ? time : null;
}
