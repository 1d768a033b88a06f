using Actors.Records;
using Actors.Sagas;

namespace Actors.Upgrades;

/// <summary>Recognizes who has started a saga that has no tag of its send or event.</summary>
internal static class LegacyStarts
{
    private static readonly TimeSpan ClockMargin = TimeSpan.FromMinutes(1);

    /// <summary>0.4.0 may have delivered a send without recording that.</summary>
    internal static bool IsOfSend(SagaDescription saga, string sender, DateTimeOffset? triedSince)
        => saga.StartedBy == sender && saga.StartedAt >= triedSince - ClockMargin;

    /// <summary>0.2.0 may have delivered an event without recording that.</summary>
    internal static bool IsOfSubscription(SagaDescription saga, string subscription)
        => saga.StartedBy == $"{GrainTypes.Subscription}/{subscription}";
}
