using Actors.Records;

namespace Actors.Schedules;

/// <summary>
/// The invariants of README.md, checked on each write. They judge only what the write changes, so a row that any release has stored stays
/// writable. Each method returns the violated one, or null.
/// </summary>
internal static class ScheduleInvariants
{
    internal static string? FindBreach(Transition<ScheduleState> change)
    {
        if (change.Before.State is not { } before || change.After.State is not { } after) return null;

        var ofRun = before.Pending is null ? OfNewRun(after) : OfPendingRun(before, after);
        return ofRun ?? OfNextOccurrence(before, after);
    }

    private static string? OfNewRun(ScheduleState after)
    {
        if (after.Pending is null) return null;
        if (after.Runs is not [{ Status: ScheduleRunStatus.Pending } run, ..]) return "a run is sent that is not recorded";
        if (IsOccurrence(run) && after.NextAt <= run.DueAt) return "an occurrence stays due after its run has begun";
        if (run.Saga is not null && after.LastSaga != new ScheduledSaga(run.Saga, run.Id)) return "a run's saga is not remembered";
        return null;
    }

    private static string? OfPendingRun(ScheduleState before, ScheduleState after)
    {
        if (before.Runs is not [var run, ..]) return null;
        if (after.Runs is not [var newest, ..] || newest.Id != run.Id) return "a pending run is replaced";
        if (after.Pending is null) return newest.Status == ScheduleRunStatus.Pending ? "a run ends without a result" : null;
        if (after.Pending.Since != before.Pending!.Since) return "a pending run gets more time";
        if (!HaveSameAddress(before.Schedule.Target, after.Schedule.Target)) return "a pending run gets another target";
        return null;
    }

    private static string? OfNextOccurrence(ScheduleState before, ScheduleState after)
    {
        if (after.NextAt is not { } next) return null;
        if (after.IsPaused && before is not { IsPaused: true, NextAt: not null }) return "a paused schedule has a next occurrence";

        // Only a request sets new times, or resumes.
        if (after.Revision != before.Revision) return null;
        return before.NextAt <= next ? null : "the next occurrence moves back";
    }

    /// <summary>The id of an operator's run ends with a version instead of its time.</summary>
    private static bool IsOccurrence(ScheduleRun run)
        => run.Id.EndsWith(ScheduleMachine.IdOf(name: "", run.DueAt), StringComparison.Ordinal);

    /// <summary>The command and its body are left out, because another build may write the same ones in another form.</summary>
    private static bool HaveSameAddress(ScheduleTarget before, ScheduleTarget after)
        => (before.Saga, before.EntityType, before.EntityId) == (after.Saga, after.EntityType, after.EntityId);
}
