using System.Diagnostics;

namespace Actors.Attempts;

/// <summary>
/// Adds the spans of attempts to the trace of the request that has started their saga or job. That request has ended, and another silo may
/// make the attempt hours later, so the trace context is stored in the row.
/// </summary>
internal static class AttemptTrace
{
    private static readonly ActivitySource Source = new(SagaInstruments.MeterName);

    /// <summary>The trace context of the current request; null if it is not traced.</summary>
    internal static string? Current => Activity.Current is { Recorded: true, IdFormat: ActivityIdFormat.W3C } activity ? activity.Id : null;

    /// <summary>Starts the span of an attempt; null if the start was not traced or there is no listener.</summary>
    /// <param name="trace">The stored trace context, or null.</param>
    /// <param name="attempt">The attempt.</param>
    /// <param name="cause">The request that has caused the attempt, such as an operator's retry; or null.</param>
    internal static Activity? Start(string? trace, TracedAttempt attempt, Activity? cause)
    {
        if (trace is null || !Source.HasListeners()) return null;
        if (!ActivityContext.TryParse(trace, traceState: null, isRemote: true, out var start)) return null;

        var isOtherTrace = cause is { Recorded: true } && cause.TraceId != start.TraceId;
        var activity = Source.StartActivity(
            $"{(attempt.Undo ? "undo" : "step")} {attempt.Definition}/{attempt.Step}",
            ActivityKind.Internal,
            start,
            links: isOtherTrace ? [new ActivityLink(cause!.Context)] : null);
        return activity?
            .SetTag("actors.saga.definition", attempt.Definition)
            .SetTag("actors.saga.id", attempt.Id)
            .SetTag("actors.saga.step", attempt.Step)
            .SetTag("actors.saga.item", attempt.Item)
            .SetTag("actors.saga.undo", attempt.Undo)
            .SetTag("actors.saga.attempt", attempt.Number);
    }

    internal static void Fail(Activity? span, string code, string detail)
        => span?.SetTag("error.type", code).SetStatus(ActivityStatusCode.Error, detail);
}

/// <summary>What the span of an attempt says about it.</summary>
internal readonly record struct TracedAttempt(string Definition, string Id, string Step, int Number, bool Undo = false, int? Item = null);
