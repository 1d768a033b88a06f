using Actors.Records;

namespace Actors.Sagas;

/// <summary>
/// The invariants of the README, checked before each commit. They judge what a decision changes and not what it finds, so that every row
/// of an earlier release can go on.
/// </summary>
internal static class SagaInvariants
{
    /// <summary>Returns the invariant that a change violates, or null.</summary>
    /// <param name="change">The change.</param>
    /// <param name="plan">The saga's plan; null to check only what the row itself tells.</param>
    public static string? FindViolation(Transition<SagaState> change, SagaPlan? plan)
    {
        if (change.Before.State is not { } before) return null;
        if (change.After.State is not { } after) return OfDeletion(before);
        if (OfHolds(before, after) is { } holds) return holds;
        if (before.IsFinal()) return after.Status == before.Status ? null : "a saga continues after its end";
        if (OfPast(before, after) is { } past) return past;
        if (OfRequestIds(before, after) is { } ids) return ids;
        if (after.Status == SagaStatus.Compensated && OfCompensated(after, plan) is { } end) return end;
        return plan is null ? null : OfPlan(before, after, plan);
    }

    private static string? OfDeletion(SagaState saga)
    {
        if (!saga.IsFinal()) return "a saga is deleted before its end";
        return SagaDuties.Any(saga) ? "a saga is deleted before its duties are done" : null;
    }

    private static string? OfHolds(SagaState before, SagaState after)
    {
        if (after.IsFinal() && SagaHolds.Live(after).Any()) return "a saga keeps a lock after its end";
        var isForgotten = SagaHolds.Live(before).Any(hold => after.Holds?.Any(kept => kept.Claim.Id == hold.Claim.Id) is not true);
        return isForgotten ? "a claim is forgotten before it is withdrawn" : null;
    }

    private static string? OfPast(SagaState before, SagaState after)
    {
        if (after.Cursor < before.Cursor) return "the cursor moves back";
        if (!after.Results.AsSpan().StartsWith(before.Results.AsSpan())) return "the result of a step is lost or replaced";
        if (before.Direction == SagaDirection.Forward) return null;

        var goesForward = after.Direction == SagaDirection.Forward || after.Cursor != before.Cursor;
        return goesForward ? "a saga goes forward after it has begun to compensate" : null;
    }

    private static string? OfRequestIds(SagaState before, SagaState after)
    {
        var hasNewIds = after.Start != before.Start || after.Renewals != before.Renewals;
        var mayHaveRun = before.Round.IsAnyInDoubt || before.Phase().HasDriver();
        return hasNewIds && mayHaveRun ? "a request that may have been executed gets a new id" : null;
    }

    private static string? OfCompensated(SagaState saga, SagaPlan? plan)
    {
        if (saga.Round.IsAnyInDoubt) return "a compensated saga has a request in doubt";
        if (saga.Undone < saga.Undo.Length) return "a compensated saga has a step left to undo";
        foreach (var (name, loop) in saga.Loops ?? [])
        {
            var step = plan?.Steps.FirstOrDefault(step => step.Name == name);
            if (SagaCommand.IsChild(step?.Do) && loop.HasOpenItems()) return "a compensated saga has a child that may run";
            if (step is not { Undo: null } && loop.HasItemsToUndo()) return "a compensated saga has an item left to undo";
        }

        return null;
    }

    private static string? OfPlan(SagaState before, SagaState after, SagaPlan plan)
    {
        if (before.Direction == SagaDirection.Backward) return null;
        if (after.Direction == SagaDirection.Backward) return OfTurnBack(before, after, plan);
        if (after.Status == SagaStatus.Completed && after.Cursor < plan.Steps.Length) return "a saga is completed before its last step";

        var hasMoved = after.Cursor > before.Cursor;
        var canStillBeLate = after.DeadlineAt is not null && after.Cursor >= plan.Pivot;
        return hasMoved && canStillBeLate ? "a saga reaches its pivot with a deadline" : null;
    }

    private static string? OfTurnBack(SagaState before, SagaState after, SagaPlan plan)
    {
        var done = plan.Steps.Where(step => SagaRequests.OfStep(after, step) is RequestState.Done).ToList();
        var isPivotDone = done.Exists(step => step.Class == SagaStepClass.Pivot);
        if (isPivotDone || before.Cursor > plan.Pivot) return "a saga compensates after its pivot";

        // Loops are left out, because one without items has a result and nothing to undo.
        var toUndo = done.Where(step => step is { Undo: not null, Parallelism: null });
        return toUndo.All(step => after.Undo.Contains(step.Name)) ? null : "a step that was done is left out of the undo";
    }
}
