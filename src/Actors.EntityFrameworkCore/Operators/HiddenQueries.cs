using System.Diagnostics;

namespace Actors.EntityFrameworkCore;

/// <summary>Keeps the relay's queries out of traces, also with a sampler that ignores the parent, such as <c>always_on</c>.</summary>
internal static class HiddenQueries
{
    private const string ParentName = "outbox query";

    // A listener would turn on every source of the process. This event is raised before listeners learn of a span's start.
    static HiddenQueries() => Activity.CurrentChanged += Hide;

    /// <summary>Starts a parent that is not sampled. No span below it is recorded.</summary>
    internal static Activity Start()
        => new Activity(ParentName).SetParentId(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom()).Start();

    private static void Hide(object? sender, ActivityChangedEventArgs change)
    {
        if (change.Current is not { Recorded: true } span) return;

        for (var parent = span.Parent; parent is { Recorded: false }; parent = parent.Parent)
        {
            if (parent.OperationName != ParentName) continue;

            span.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;
            span.IsAllDataRequested = false;
            return;
        }
    }
}
