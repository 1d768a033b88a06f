using System.Diagnostics;
using Actors.Attempts;
using Actors.Telemetry;

namespace Actors.Sagas;

/// <summary>Makes the spans of steps.</summary>
internal static class SagaTrace
{
    private static readonly AsyncLocal<Activity?> Cause = new();

    /// <summary>Takes a driver out of the trace of the request that has set it going. Its steps link to that request.</summary>
    internal static void Leave()
    {
        Cause.Value = Activity.Current;
        Traces.Leave();
    }

    /// <summary>Starts the span of an attempt; null if the start of the saga was not traced or there is no listener.</summary>
    internal static Activity? StartStep(string id, SagaState state, string step, SagaAttempt attempt)
    {
        var traced = new TracedAttempt(state.Definition, id, step, attempt.Number, attempt.Undo, attempt.Item);
        return AttemptTrace.Start(state.Trace, traced, Cause.Value);
    }

    internal static void End(Activity? step, CallOutcome outcome)
    {
        if (outcome is CallOutcome.Failed why) AttemptTrace.Fail(step, why.Code, why.Detail);
    }
}
