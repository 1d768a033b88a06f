using Actors.Calls;

namespace Actors.Entities.Reads;

/// <summary>Runs batches of reads and commands. The HTTP API sends their items with checks of its own.</summary>
internal sealed class EntityBatches(GrainCalls calls, EntityCache cache, TimeProvider time)
{
    private readonly TimeSpan _timeLimit = calls.Options.BatchTimeLimit;

    internal Task<BatchOutcome<EntityDescription?>[]> ReadAsync(
        BatchRead[] items, Func<BatchRead, CancellationToken, Task<EntityDescription?>> read, CancellationToken cancellationToken)
    {
        var refusal = Check(items.Select(item => new CallTarget(item.Type, item.Id)));
        var batch = new Batch<EntityDescription?>((index, cancel) => ReadItemAsync(items[index], cancel), LengthOf, _timeLimit, time);
        return batch.RunAsync([.. items.Select(int[] (_, index) => [index])], cancellationToken);

        Task<EntityDescription?> ReadItemAsync(BatchRead item, CancellationToken cancel) => IsCached(item)
            ? read(item, cancel)
            : AdmitAsync(refusal, new CallTarget(item.Type, item.Id), () => read(item, cancel), cancel);
    }

    /// <summary>Whether a copy in memory answers the item, so that it need not wait behind items that are sent.</summary>
    internal bool IsCached(BatchRead item) => item.Options is { } options && cache.Has(item.Type, item.Id, ReadRequirement.Of(options));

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

        var refusal = Check(items.Select(item => new CallTarget(item.Type, item.Id)));
        var batch = new Batch<Executed>(SendAsync, reply => reply.Body.Length, _timeLimit, time);
        var outcomes = await batch.RunAsync(sequences, cancellationToken).ConfigureAwait(false);
        return [.. outcomes.Zip(places, (outcome, item) => item.Sequence.Correct(item.Place, outcome))];

        Task<Executed> SendAsync(int index, CancellationToken cancel)
        {
            var (item, (sequence, place)) = (items[index], places[index]);
            if (sequence.HasReply(place)) return ExecuteItemAsync();
            return AdmitAsync(refusal, new CallTarget(item.Type, item.Id), ExecuteItemAsync, cancel);

            Task<Executed> ExecuteItemAsync() => admit(item, () => sequence.ExecuteAsync(place, cancel), cancel);
        }
    }

    internal static int LengthOf(EntityDescription? entity)
        => entity is null ? 0 : entity.State.Length + entity.Tags.Sum(tag => tag.Length) + entity.Timers.Sum(timer => timer.Body.Length);

    private Refusal? Check(IEnumerable<CallTarget> targets) => calls.Admission.Check([.. targets.Distinct().Take(Batch.Concurrency)]);

    /// <summary>A batch is refused at its beginning or not at all, so that those which have begun can finish.</summary>
    private Task<T> AdmitAsync<T>(Refusal? refusalOfBatch, CallTarget target, Func<Task<T>> send, CancellationToken cancellationToken)
        => refusalOfBatch is null
            ? calls.Admission.RunCheckedAsync(target, send, cancellationToken)
            : Task.FromException<T>(new ActorsException(refusalOfBatch));
}
