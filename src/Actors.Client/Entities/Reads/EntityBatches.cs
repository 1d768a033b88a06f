using Actors.Calls;
using Actors.Commands;

namespace Actors.Entities.Reads;

/// <summary>Runs batches of reads and commands. The HTTP API sends their items with checks of its own.</summary>
internal sealed class EntityBatches(GrainCalls calls, TimeProvider time)
{
    private readonly TimeSpan _timeLimit = calls.Options.CallTimeout * Batch.CallTimeoutsMax;

    internal Task<BatchOutcome<EntityDescription?>[]> ReadAsync(
        BatchRead[] items, Func<BatchRead, CancellationToken, Task<EntityDescription?>> read, CancellationToken cancellationToken)
    {
        var batch = new Batch<EntityDescription?>((index, cancel) => read(items[index], cancel), LengthOf, _timeLimit, time);
        return batch.RunAsync([.. items.Select(int[] (_, index) => [index])], cancellationToken);
    }

    /// <param name="items">The commands.</param>
    /// <param name="admit">Gets an item and what sends it, and may refuse it instead.</param>
    /// <param name="cancellationToken">Stops the batch.</param>
    internal async Task<BatchOutcome<Executed>[]> ExecuteAsync(
        BatchCommand[] items,
        Func<BatchCommand, Func<Task<Executed>>, CancellationToken, Task<Executed>> admit,
        CancellationToken cancellationToken)
    {
        var sequences = Enumerable.Range(0, items.Length)
            .GroupBy(index => (items[index].Type, items[index].Id), (_, indexes) => indexes.ToArray())
            .ToList();
        var places = new (CommandSequence Sequence, int Place)[items.Length];
        foreach (var indexes in sequences)
        {
            var sequence = new CommandSequence(calls, Array.ConvertAll(indexes, index => items[index]));
            foreach (var (place, index) in indexes.Index()) places[index] = (sequence, place);
        }

        var batch = new Batch<Executed>(SendAsync, reply => reply.Body.Length, _timeLimit, time)
        {
            HasDerivedId = index => BatchItemId.Parse(items[index].Options?.RequestId) is not null,
        };
        var outcomes = await batch.RunAsync(sequences, cancellationToken).ConfigureAwait(false);
        return [.. outcomes.Zip(places, (outcome, item) => item.Sequence.Correct(item.Place, outcome))];

        Task<Executed> SendAsync(int index, CancellationToken cancel)
            => admit(items[index], () => places[index].Sequence.ExecuteAsync(places[index].Place, cancel), cancel);
    }

    internal static int LengthOf(EntityDescription? entity)
        => entity is null ? 0 : entity.State.Length + entity.Tags.Sum(tag => tag.Length) + entity.Timers.Sum(timer => timer.Body.Length);
}
