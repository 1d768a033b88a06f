namespace Actors.Sagas;

/// <summary>Describes how far a saga is with each step of its plan, and with each item of a loop.</summary>
internal static class PlanDescriptions
{
    public static SagaPlan Of(SagaState saga, SagaPlan plan)
    {
        var steps = plan.Steps.Select((step, index) => step with
        {
            Status = StatusOfStep(saga, plan, index),
            Items = OfLoop(saga, step.Name, withStatuses: true, hasUndo: step.Undo is not null),
            Duration = DurationOf(saga, step),
        });
        return plan with { Steps = [.. steps] };
    }

    /// <summary>Returns null if the saga has started no such loop.</summary>
    public static SagaItems? OfLoop(SagaState saga, string? step, bool withStatuses, bool hasUndo = true)
    {
        if (saga.LoopOf(step) is not { } loop) return null;

        var statuses = Enumerable.Range(0, loop.Count).Select(item => StatusOfItem(loop, item, saga.Direction, hasUndo));
        return new SagaItems
        {
            Total = loop.Count,
            Done = loop.Statuses.Count(SagaLoop.IsDone),
            Undone = loop.Statuses.Count(status => status == ItemStatus.Undone),
            Current = step == saga.Step ? SagaLoops.CurrentItem(saga) : null,
            Statuses = withStatuses ? [.. statuses] : [],
        };
    }

    /// <summary>A step begins where the one before it ends. Signals, failed attempts and actions in between do not count.</summary>
    private static TimeSpan? DurationOf(SagaState saga, SagaPlanStep step)
    {
        // The results of a group are stored together, so their times say nothing about one step.
        if (step.Group is not null) return null;
        if (saga.Direction == SagaDirection.Forward && saga.Step == step.Name) return null;

        var forward = saga.History.Where(entry => entry.Op is "start" or "do").ToList();
        var last = forward.FindLastIndex(entry => entry.Step == step.Name && entry.Op == "do");
        if (last < 0 || forward[last].Outcome is not ("done" or "skipped" or "refused")) return null;

        // A full history may have dropped the end of the step before.
        var before = forward.Take(last).LastOrDefault(entry => entry.Op == "start" || IsEndOfEarlierStep(entry));
        var isReliable = before?.Op == "do" || saga.History.Length < SagaHistory.EntriesMax;
        return isReliable ? forward[last].At - before?.At : null;

        bool IsEndOfEarlierStep(SagaHistoryEntry entry) => entry.Step != step.Name && entry.Outcome is "done" or "skipped";
    }

    private static SagaStepStatus StatusOfStep(SagaState saga, SagaPlan plan, int index)
    {
        var step = plan.Steps[index];
        var placeInUndo = saga.Undo.IndexOf(step.Name);
        if (placeInUndo >= saga.Undone) return SagaStepStatus.ToUndo;
        if (placeInUndo >= 0 && step.Undo is not null) return SagaStepStatus.Undone;
        if (SagaCompensation.WasLeftInDoubt(saga, step)) return SagaStepStatus.Current;
        if (SagaRequests.OfStep(saga, step) is RequestState.Done) return SagaStepStatus.Done;
        if (step.Do is null || SagaPath.IsSkipped(saga, plan, step)) return SagaStepStatus.Skipped;
        if (saga.Direction == SagaDirection.Backward || index < saga.Cursor) return SagaStepStatus.NotDone;
        return SagaPath.OpenSteps(saga, plan).Contains(index) ? SagaStepStatus.Current : SagaStepStatus.Pending;
    }

    private static SagaStepStatus StatusOfItem(SagaLoop loop, int item, SagaDirection direction, bool hasUndo)
    {
        var isForward = direction == SagaDirection.Forward;
        if (item >= loop.Statuses.Length) return isForward ? SagaStepStatus.Pending : SagaStepStatus.NotDone;
        return loop.Statuses[item] switch
        {
            ItemStatus.NotDone => SagaStepStatus.NotDone,
            ItemStatus.Undone => SagaStepStatus.Undone,
            _ when !isForward && hasUndo => SagaStepStatus.ToUndo,
            ItemStatus.Open => SagaStepStatus.Current,
            _ => SagaStepStatus.Done,
        };
    }
}
