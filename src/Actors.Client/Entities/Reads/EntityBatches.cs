using Actors.Commands;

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
        var sequences = Enumerable.Range(0, items.Length)
            .GroupBy(index => (items[index].Type, items[index].Id), (_, indexes) => indexes.ToArray())
            .ToList();
        var lastOnes = sequences.Select(sequence => sequence[^1]).ToHashSet();
        var batch = new Batch<Executed>(SendAsync, reply => reply.Body.Length, _timeLimit, time)
        {
            HasDerivedId = index => BatchItemId.Parse(items[index].Options?.RequestId) is not null,
        };
        return batch.RunAsync(sequences, cancellationToken);

        Task<Executed> SendAsync(int index, CancellationToken cancel)
            => execute(lastOnes.Contains(index) ? items[index] : KeepReply(items[index]), cancel);
    }

    // Without a receipt, a repeat would be decided again, on the state that the later commands have left.
    private static BatchCommand KeepReply(BatchCommand command)
        => command.Options is { RequestId: not null } options ? command with { Options = options with { KeepsReply = true } } : command;

    internal static int LengthOf(EntityDescription? entity)
        => entity is null ? 0 : entity.State.Length + entity.Tags.Sum(tag => tag.Length) + entity.Timers.Sum(timer => timer.Body.Length);
}
