using Actors.Erasure;

namespace Actors.Subscriptions;

/// <summary>How a delivery has ended.</summary>
internal abstract record DeliveryOutcome
{
    private DeliveryOutcome()
    {
    }

    /// <summary>The events have had their effect.</summary>
    internal sealed record Handled : DeliveryOutcome;

    /// <summary>Nobody has asked for the events yet, or the process stops. They can be delivered again at once.</summary>
    internal sealed record Returned : DeliveryOutcome;

    /// <summary>Nothing was sent, because the destination takes no such delivery at the moment.</summary>
    internal sealed record Postponed : DeliveryOutcome;

    /// <summary>The events may not have had their effect. An outage says nothing about them, so it uses no attempt.</summary>
    internal sealed record Failed(string Error, bool IsOutage = false, TimeSpan? RetryAfter = null) : DeliveryOutcome
    {
        internal Exception? Cause { get; init; }

        /// <summary>Whether the destination has asked all events to wait. A batch is then not split: its first event shows the error.</summary>
        internal bool IsThrottled { get; init; }

        internal static Failed From(Exception exception) => exception.Unwrap() switch
        {
            OutageException outage => new(outage.Message, IsOutage: true, outage.RetryAfter) { Cause = exception },
            ActorsException refused => new(Explain(refused), IsOutageOf(refused.Code)) { Cause = exception },

            // Other messages may need their type, such as that of a missing key.
            var other => new($"{other.GetType().Name}: {other.Message}") { Cause = exception },
        };

        // The event is not the cause, and must take effect when a build can run its target.
        private static bool IsOutageOf(ActorsErrorCode code) => code.IsTransient() || code.Kind() == RefusalKind.TargetNeedsBuild;

        private static string Explain(ActorsException refused)
            => refused.RefusedBy is { } record ? RefusalQuotes.Write(record, refused.Message) : refused.Message;
    }
}
