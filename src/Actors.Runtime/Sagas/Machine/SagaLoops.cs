using System.Collections.Immutable;
using System.Text.Json;

namespace Actors.Sagas;

/// <summary>Finds out where a saga is in its loops.</summary>
internal static class SagaLoops
{
    /// <summary>The items of the current step that are called together now; empty if it is no loop, or has no list yet.</summary>
    public static ImmutableArray<int> Batch(SagaState saga) => saga.LoopOf(saga.Step)?.Batch(saga.Direction) ?? [];

    /// <inheritdoc cref="SagaItems.Current"/>
    public static int? CurrentItem(SagaState saga)
    {
        var batch = Batch(saga);
        if (batch.IsEmpty) return null;
        if (saga.LastError?.Item is { } failed && batch.Contains(failed)) return failed;
        return batch[0];
    }

    /// <summary>The result of an item that was done, as JSON text.</summary>
    public static string ResultOf(SagaState saga, string step, int item)
    {
        if (saga.ResultOf(step) is not { } all) return saga.LoopOf(step)!.Results[item].Text;
        using var results = JsonDocument.Parse(all);
        return results.RootElement[item].GetRawText();
    }

    /// <summary>Drops the lists of the loops before the current step. Call it when nothing can be undone any more.</summary>
    public static SagaState DropLists(SagaState saga)
    {
        if (saga.Loops is null) return saga;
        var spent = saga.Loops.Where(loop => loop.Key != saga.Step && !loop.Value.Items.IsEmpty);
        return spent.Aggregate(saga, (before, loop) => before.WithLoop(loop.Key, loop.Value with { Items = [] }));
    }
}
