namespace Actors.Entities.Reads;

/// <summary>Runs batches of reads and commands. The HTTP API sends their items with checks of its own.</summary>
internal sealed class EntityBatches(TimeSpan callTimeout, TimeProvider time)
{
    private readonly TimeSpan _timeLimit = callTimeout * Batch.CallTimeoutsMax;

    internal Task<BatchOutcome<EntityDescription?>[]> ReadAsync(
        BatchRead[] items, Func<BatchRead, CancellationToken, Task<EntityDescription?>> read, CancellationToken cancellationToken)
    {
        var batch = new Batch<EntityDescription?>((index, cancel) => read(items[index], cancel), LengthOf, _timeLimit, time);
        return batch.RunAsync([.. items.Select(int[] (_, index) => [index])], cancellationToken);
    }

    internal Task<BatchOutcome<Executed>[]> ExecuteAsync(
        BatchCommand[] items, Func<BatchCommand, CancellationToken, Task<Executed>> execute, CancellationToken cancellationToken)
    {
        var batch = new Batch<Executed>((index, cancel) => execute(items[index], cancel), reply => reply.Body.Length, _timeLimit, time);
        var byEntity = Enumerable.Range(0, items.Length).GroupBy(index => (items[index].Type, items[index].Id));
        return batch.RunAsync([.. byEntity.Select(indexes => indexes.ToArray())], cancellationToken);
    }

    private static int LengthOf(EntityDescription? entity)
        => entity is null ? 0 : entity.State.Length + entity.Tags.Sum(tag => tag.Length) + entity.Timers.Sum(timer => timer.Body.Length);
}
