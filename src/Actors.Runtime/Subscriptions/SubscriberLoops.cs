using System.Globalization;
using Actors.Records;

namespace Actors.Subscriptions;

/// <summary>The warning about a subscriber that continues a probable loop. It ends by itself when the reports have stopped.</summary>
internal static class SubscriberLoops
{
    /// <summary>A subscriber in a loop reports once a minute.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromMinutes(10);

    /// <summary>Replies whether the subscription exists. The revision stays, as it does for all progress.</summary>
    internal static Decision<SubscriptionState, bool> Record(RecordImage<SubscriptionState> image, Moment now)
        => image.State is { } state ? Decide.Write(state with { LoopAt = now.Utc }, true) : Decide.Keep<SubscriptionState, bool>(false);

    internal static bool IsRecent(SubscriptionState state, DateTimeOffset now) => now - state.LoopAt < Validity;

    internal static string? FindWarning(SubscriptionState state, DateTimeOffset now)
    {
        if (!IsRecent(state, now)) return null;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"At {state.LoopAt:u}, its subscriber continued a probable loop of events and commands. "
            + $"If that is not meant to go on, pause the subscription. The subscriber's log names an event.");
    }
}
