using System.Collections.Immutable;
using System.Text.Json;

namespace Actors.Sagas;

/// <summary>Finds out where a saga is in its loops. <see cref="SagaLoopMachine"/> moves it.</summary>
internal static class SagaLoops
{
    /// <summary>The items of the current step that are called together now; empty if it is no loop, or has no list yet.</summary>
    public static ImmutableArray<int> Batch(SagaState state) => state.LoopOf(state.Step)?.Batch(state.Direction) ?? [];

    /// <inheritdoc cref="SagaItems.Current"/>
    public static int? CurrentItem(SagaState state)
    {
        var batch = Batch(state);
        if (batch.IsEmpty) return null;
        return state.LastError?.Item is { } failed && batch.Contains(failed) ? failed : batch[0];
    }

    /// <summary>One attempt for each item of the batch. Each has its own doubt.</summary>
    public static IEnumerable<SagaAttempt> Attempts(SagaState state, SagaAttempt attempt)
        => Batch(state).Select(item => attempt with { Item = item, InDoubt = state.InDoubt || state.IsInDoubt(item) });

    /// <summary>Adds an item to the context. Under the loop's name, an undo finds the result of its item, and a command nothing.</summary>
    public static SagaContext WithItem(SagaContext context, SagaState state, string step, int item, bool undo)
    {
        var loop = state.LoopOf(step)!;
        var others = context.Results.Remove(step);
        var result = undo && SagaLoop.IsDone(loop.Statuses[item]) ? ResultOf(state, step, item) : null;
        return context with
        {
            Item = new LoopItem(item, loop.Items[item].Text),

            // No type can read a null, so an undo that asks for it would wait permanently.
            Results = result is null or "null" ? others : others.Add(step, result),
        };
    }

    /// <summary>The saga begins to compensate. An open item that was certainly not executed is left out of the undo.</summary>
    /// <param name="state">The state.</param>
    /// <param name="plan">The saga's plan.</param>
    /// <param name="inDoubt">The steps in doubt. If the loop is among them, so are all its open items.</param>
    public static SagaState TurnBack(SagaState state, SagaPlan plan, IEnumerable<int> inDoubt)
    {
        if (state.LoopOf(state.Step) is not { } loop) return state;
        if (!inDoubt.Any(step => plan.Steps[step].Name == state.Step))
        {
            var unsent = loop.Batch(SagaDirection.Forward).Where(item => !state.IsInDoubt(item));
            loop = unsent.Aggregate(loop, (before, item) => before.With(item, ItemStatus.NotDone));
        }

        return state.WithLoop(state.Step!, loop) with { ItemsInDoubt = null };
    }

    /// <summary>Drops the lists of the loops before the current step. Call it when nothing can be undone any more.</summary>
    public static SagaState DropLists(SagaState state)
    {
        if (state.Loops is null) return state;
        var spent = state.Loops.Where(loop => loop.Key != state.Step && !loop.Value.Items.IsEmpty);
        return spent.Aggregate(state, (before, loop) => before.WithLoop(loop.Key, loop.Value with { Items = [] }));
    }

    /// <summary>How far the saga is with the items of a step; null if it has started no such loop.</summary>
    public static SagaItems? Describe(SagaState state, string? step, bool withStatuses)
    {
        if (state.LoopOf(step) is not { } loop) return null;
        return new SagaItems
        {
            Total = loop.Count,
            Done = loop.Statuses.Count(SagaLoop.IsDone),
            Undone = loop.Statuses.Count(status => status == ItemStatus.Undone),
            Current = step == state.Step ? CurrentItem(state) : null,
            Statuses = withStatuses ? [.. Enumerable.Range(0, loop.Count).Select(item => StatusOf(loop, item, state.Direction))] : [],
        };
    }

    private static SagaStepStatus StatusOf(SagaLoop loop, int item, SagaDirection direction)
    {
        var isForward = direction == SagaDirection.Forward;
        if (item >= loop.Statuses.Length) return isForward ? SagaStepStatus.Pending : SagaStepStatus.NotDone;
        return loop.Statuses[item] switch
        {
            ItemStatus.NotDone => SagaStepStatus.NotDone,
            ItemStatus.Undone => SagaStepStatus.Undone,
            _ when !isForward => SagaStepStatus.ToUndo,
            ItemStatus.Open => SagaStepStatus.Current,
            _ => SagaStepStatus.Done,
        };
    }

    private static string ResultOf(SagaState state, string step, int item)
    {
        if (state.ResultOf(step) is not { } all) return state.LoopOf(step)!.Results[item].Text;
        using var results = JsonDocument.Parse(all);
        return results.RootElement[item].GetRawText();
    }
}
