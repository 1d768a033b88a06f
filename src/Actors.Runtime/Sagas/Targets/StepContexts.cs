using System.Collections.Immutable;

namespace Actors.Sagas.Targets;

/// <summary>Makes what the code of a definition can read when it makes a command.</summary>
internal static class StepContexts
{
    /// <param name="id">The saga's id.</param>
    /// <param name="saga">The saga.</param>
    /// <param name="item">The item of the current loop, or null.</param>
    /// <param name="undo">Whether the command is an undo.</param>
    internal static SagaContext Of(string id, SagaState saga, int? item = null, bool undo = false)
    {
        var results = saga.Results.ToImmutableDictionary(result => result.Step, result => result.Value.Text, StringComparer.Ordinal);

        // A lock that was taken again has another token than in its step's result.
        foreach (var hold in SagaHolds.Live(saga).Where(hold => hold.Token is not null))
        {
            results = results.SetItem(hold.Step, SagaHoldMachine.ResultOf(hold));
        }

        var refused = (saga.Refusals ?? []).Where(step => step.Value.Code is not null);
        var context = new SagaContext(id, saga.Input.Text, results, saga.Cause)
        {
            Context = saga.Context,
            DueAt = saga.DueAt ?? saga.StartedAt,
            Refusals = saga.RefusalsOf(saga.Step).Count,
            Refused = refused.ToImmutableDictionary(step => step.Key, step => step.Value.Code!),
            Incomplete = [.. (saga.Loops ?? []).Where(loop => loop.Value.DropsResults && loop.Key != saga.Step).Select(loop => loop.Key)],
        };
        return item is { } index ? WithItem(context, saga, index, undo) : context;
    }

    /// <summary>Under the loop's name, an undo finds the result of its item, and a command nothing.</summary>
    private static SagaContext WithItem(SagaContext context, SagaState saga, int item, bool undo)
    {
        var step = saga.Step!;
        var results = context.Results.Remove(step);

        // No type can read a null, so an undo that asks for it would wait permanently.
        if (undo && SagaRequests.OfItem(saga, step, item) is RequestState.Done { Result: not CallOutcome.Done.NoResult } done)
        {
            results = results.Add(step, done.Result);
        }

        return context with { Item = new LoopItem(item, saga.LoopOf(step)!.Items[item].Text), Results = results };
    }
}
