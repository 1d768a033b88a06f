using Actors.Sagas;

namespace Actors.Erasure;

/// <summary>Takes the purge of a tag through its stages. Each method returns the next state of the purge, with what to erase.</summary>
/// <param name="work">What has the tag.</param>
/// <param name="unreached">What the tag does not reach.</param>
/// <param name="purge">The key of the purge.</param>
internal sealed class TagStages(TaggedWork work, UnreachedData unreached, string purge)
{
    internal Task<PurgeState> NextAsync(PurgeState state, TagProgress progress, CancellationToken cancellationToken)
        => progress.Stage switch
        {
            TagStage.Schedules => ChooseAsync(state, work.ListSchedules(progress.After, cancellationToken), then: TagStage.Sagas),
            TagStage.Sagas => StopSagasAsync(state, progress.Tag, cancellationToken),
            TagStage.Entities => ChooseEntitiesAsync(state, progress, cancellationToken),
            _ => CountAsync(state, cancellationToken),
        };

    private static PurgeState Begin(PurgeState state, TagStage stage) => state with { Tagged = new TagProgress(state.Tagged!.Tag, stage) };

    private static async Task<PurgeState> ChooseAsync(PurgeState state, IAsyncEnumerable<PurgeTarget> records, TagStage then)
    {
        var batch = await records.Take(PurgeBatch.SizeMax).ToListAsync();
        if (batch.Count == 0) return Begin(state, then);
        return state with { Batch = [.. batch], Tagged = state.Tagged! with { After = batch[^1] } };
    }

    /// <summary>The filter then purges the sagas that have ended.</summary>
    private async Task<PurgeState> StopSagasAsync(PurgeState state, string tag, CancellationToken cancellationToken)
    {
        var cancel = new ActOnSaga { Verb = SagaVerb.Cancel, RequestId = $"{PurgeRequest.Kind}/{purge}", Reason = state.Reason };
        await work.StopAsync(cancel, cancellationToken);
        return Begin(state, TagStage.Entities) with { Remaining = new ListSagas { Tag = tag } };
    }

    private async Task<PurgeState> ChooseEntitiesAsync(PurgeState state, TagProgress progress, CancellationToken cancellationToken)
    {
        if (progress.After is null)
        {
            var notReached = await unreached.FindAsync(new TagScope(progress.Tag, state.Tenant), cancellationToken);
            state = state with { Result = state.Result with { NotReached = notReached } };
        }

        // The steps and undos of a saga that is left need the entities, and would create them again without their tag.
        if (await work.CountSagasAsync(cancellationToken) > 0) return Begin(state, TagStage.Count);
        return await ChooseAsync(state, work.ListEntities(progress.After, cancellationToken), then: TagStage.Count);
    }

    private async Task<PurgeState> CountAsync(PurgeState state, CancellationToken cancellationToken)
    {
        // The batches have also counted children that lack the tag.
        var left = Math.Max(await work.CountAsync(cancellationToken), state.Result.Unfinished);
        return state with { Tagged = null, Result = state.Result with { Unfinished = left } };
    }
}
