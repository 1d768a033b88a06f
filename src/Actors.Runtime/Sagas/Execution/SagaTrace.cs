using System.Diagnostics;
using Actors.Telemetry;

namespace Actors.Sagas;

/// <summary>
/// Adds the spans of steps to the trace of the request that started the saga. That request has ended, and another activation may execute
/// the step hours later, so the trace context is stored in the saga's state.
/// </summary>
internal static class SagaTrace
{
    private static readonly ActivitySource Source = new(SagaInstruments.MeterName);
    private static readonly AsyncLocal<Activity?> Cause = new();

    /// <summary>The trace context of the current request; null if it is not traced.</summary>
    internal static string? Current => Activity.Current is { Recorded: true, IdFormat: ActivityIdFormat.W3C } activity ? activity.Id : null;

    /// <summary>Takes a driver out of the trace of the request that has set it going. Its steps link to that request.</summary>
    internal static void Leave()
    {
        Cause.Value = Activity.Current;
        Traces.Leave();
    }

    /// <summary>Starts the span of an attempt; null if the start of the saga was not traced or there is no listener.</summary>
    internal static Activity? StartStep(string id, SagaState state, string step, SagaAttempt attempt)
    {
        if (state.Trace is null || !Source.HasListeners() || !ActivityContext.TryParse(state.Trace, null, isRemote: true, out var start)) return null;

        // Another request may have caused the attempt, such as an operator's retry or a signal.
        var cause = Cause.Value is { Recorded: true } current && current.TraceId != start.TraceId ? current : null;
        var activity = Source.StartActivity(
            $"{(attempt.Undo ? "undo" : "step")} {state.Definition}/{step}",
            ActivityKind.Internal,
            start,
            links: cause is null ? null : [new ActivityLink(cause.Context)]);
        return activity?
            .SetTag("actors.saga.definition", state.Definition)
            .SetTag("actors.saga.id", id)
            .SetTag("actors.saga.step", step)
            .SetTag("actors.saga.item", attempt.Item)
            .SetTag("actors.saga.undo", attempt.Undo)
            .SetTag("actors.saga.attempt", attempt.Number);
    }

    internal static void End(Activity? step, CallOutcome outcome)
    {
        if (step is null || outcome is not CallOutcome.Failed why) return;
        step.SetTag("error.type", why.Code).SetStatus(ActivityStatusCode.Error, why.Detail);
    }
}
