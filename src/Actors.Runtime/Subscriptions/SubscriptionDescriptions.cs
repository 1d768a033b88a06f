namespace Actors.Subscriptions;

/// <summary>Creates the descriptions of subscriptions.</summary>
internal static class SubscriptionDescriptions
{
    internal static SubscriptionDescription Of(string name, SubscriptionState state) => new()
    {
        Name = name,
        Status = state.Status,
        Reason = state.Reason,
        Events = state.Events,
        Failed = [.. state.Lanes.SelectMany(lane => lane.Failed).Where(backlog => backlog.HasFailed).OrderBy(one => one.At)],
        CreatedAt = state.CreatedAt,
        Version = state.Revision,
        To = state.To,
        Configuration = state.Configuration,
        Warning = JoinWarnings(state.GapUntil is { } until ? SubscriptionStarts.ExplainGap(until) : null, state.Refused?.Explain()),
    };

    /// <summary>Neither warning may hide the other.</summary>
    internal static string? JoinWarnings(string? first, string? second)
    {
        if (first is null) return second;
        if (second is null) return first;
        return $"{first} {second}";
    }
}
