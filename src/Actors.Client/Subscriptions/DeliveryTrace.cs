using System.Diagnostics;
using Actors.Feed;
using Actors.Telemetry;

namespace Actors.Subscriptions;

/// <summary>The span and the log scope of one attempt to deliver events.</summary>
internal static class DeliveryTrace
{
    private const string Operation = "deliver";

    /// <summary>Has only what all the events share.</summary>
    internal static CallLogScope LogScopeOf(string subscription, IReadOnlyList<FeedEvent> events)
    {
        var first = events[0];
        KeyValuePair<string, object?> name = new("Subscription", subscription);
        if (events.Count == 1) return new CallLogScope(first.Context, name, new("EventId", first.Id));

        var isShared = events.All(one => one.Context.Equals(first.Context));
        return new CallLogScope(isShared ? first.Context : ActorsContext.Empty, name);
    }

    /// <summary>Continues the trace of a single event. A batch starts a trace that links to those of its events.</summary>
    internal static Activity? Start(string subscription, IReadOnlyList<FeedEvent> events, bool isBatch)
    {
        if (!Traces.IsListened) return null;
        if (isBatch)
        {
            return Traces.Link(events.Select(static one => one.TraceParent), Operation, subscription, ActivityKind.Consumer)?
                .SetTag("actors.subscription", subscription)
                .SetTag("actors.event.count", events.Count);
        }

        var only = events[0];
        return Traces.Continue(only.TraceParent, Operation, subscription, ActivityKind.Consumer)?
            .SetTag("actors.subscription", subscription)
            .SetTag("actors.event.id", $"{only.Id}")
            .SetTag("actors.event.type", only.Type)
            .SetTag("actors.record.kind", only.Kind)
            .SetTag("actors.record.key", only.Key);
    }
}
