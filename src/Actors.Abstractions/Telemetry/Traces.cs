using System.Diagnostics;

namespace Actors.Telemetry;

/// <summary>Carries a request's trace to the work that it causes later. Actors.Client/Telemetry/README.md has the rules.</summary>
internal static class Traces
{
    private static readonly ActivitySource Source = new("Actors.Deliveries");

    internal static bool IsListened => Source.HasListeners();

    /// <summary>The W3C <c>traceparent</c> to store with what the current request causes; null if nobody records the request.</summary>
    internal static string? Current
        => IsListened && Activity.Current is { Recorded: true, IdFormat: ActivityIdFormat.W3C } activity ? activity.Id : null;

    /// <summary>Takes the rest of the calling async method out of the trace and the context of whoever has started it.</summary>
    internal static void Leave()
    {
        Activity.Current = null;
        ActorsContext.Empty.Enter();
    }

    /// <summary>Starts a span in a stored trace; null if there is none, or no listener.</summary>
    internal static Activity? Continue(string? trace, string operation, string subject, ActivityKind kind)
    {
        if (!IsListened || !TryParse(trace, out var parent)) return null;
        return Source.StartActivity($"{operation} {subject}", kind, parent);
    }

    /// <summary>Starts a trace that links to stored ones; null if there are none, or no listener.</summary>
    internal static Activity? Link(IEnumerable<string?> traces, string operation, string subject, ActivityKind kind)
    {
        List<ActivityLink> links = [];
        foreach (var trace in traces.Distinct())
        {
            if (TryParse(trace, out var cause)) links.Add(new ActivityLink(cause));
        }

        if (links.Count == 0) return null;

        Leave();
        return Source.StartActivity($"{operation} {subject}", kind, parentContext: default, links: links);
    }

    /// <summary>Marks a span as failed. It gets no message, because that can quote a secret.</summary>
    internal static void Fail(Activity? span, string errorType)
        => span?.SetTag("error.type", errorType).SetStatus(ActivityStatusCode.Error);

    private static bool TryParse(string? trace, out ActivityContext context)
        => ActivityContext.TryParse(trace, traceState: null, isRemote: true, out context);
}
