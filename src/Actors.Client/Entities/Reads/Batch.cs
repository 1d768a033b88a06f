namespace Actors.Entities.Reads;

/// <summary>The limits of batches.</summary>
internal static class Batch
{
    internal const int ItemsMax = 10_000;

    /// <summary>No item is started when the results have this many characters.</summary>
    internal const int ResultLengthMax = 8 * 1024 * 1024;

    /// <summary>The items in progress at a time. They can each return 1 MiB.</summary>
    internal const int Concurrency = 32;

    /// <summary>Takes the items of a batch. It does not enumerate beyond the limit.</summary>
    /// <exception cref="ActorsException">There are too many, or one is null.</exception>
    internal static TItem[] Take<TItem>(IEnumerable<TItem?> items)
        where TItem : class
    {
        var taken = items.Take(ItemsMax + 1).ToArray();
        if (taken.Length > ItemsMax)
        {
            var detail = $"The batch has more than {ItemsMax} items. Nothing was done. Split it into batches of at most {ItemsMax}.";
            throw new ActorsException(new Refusal(ActorsErrorCode.TooLarge, detail).With("itemsMax", ItemsMax));
        }

        var missing = Array.IndexOf(taken, null);
        if (missing < 0) return taken!;
        throw new ActorsException(new Refusal(ActorsErrorCode.InvalidRequest, $"Item {missing} is null. Nothing was done. Remove it."));
    }
}

/// <summary>Runs the items of one batch. README.md in this folder says why it keeps the order of commands.</summary>
/// <param name="run">Sends the item with this index.</param>
/// <param name="lengthOf">The size of a result, in characters.</param>
/// <param name="timeLimit">After this time no item is started.</param>
/// <param name="time">The clock of the time limit.</param>
internal sealed class Batch<T>(Func<int, CancellationToken, Task<T>> run, Func<T, int> lengthOf, TimeSpan timeLimit, TimeProvider time)
{
    private readonly long _began = time.GetTimestamp();
    private long _resultLength;

    /// <summary>Runs sequences side by side, and the items of each in order. Each index is in one sequence.</summary>
    internal async Task<BatchOutcome<T>[]> RunAsync(IReadOnlyList<int[]> sequences, CancellationToken cancellationToken)
    {
        var outcomes = new BatchOutcome<T>[sequences.Sum(sequence => sequence.Length)];
        var options = new ParallelOptions { MaxDegreeOfParallelism = Batch.Concurrency, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(sequences, options, RunSequenceAsync).ConfigureAwait(false);
        return outcomes;

        async ValueTask RunSequenceAsync(int[] sequence, CancellationToken cancel)
        {
            Refusal? obstacle = null;
            foreach (var index in sequence)
            {
                cancel.ThrowIfCancellationRequested();
                obstacle ??= FindReachedLimit();
                outcomes[index] = obstacle is null
                    ? await AttemptAsync(index, cancel).ConfigureAwait(false)
                    : new BatchOutcome<T>(new ActorsException(obstacle));
                obstacle ??= FindObstacle(index, outcomes[index].Error);
            }
        }
    }

    private async Task<BatchOutcome<T>> AttemptAsync(int index, CancellationToken cancellationToken)
    {
        try
        {
            var result = await run(index, cancellationToken).ConfigureAwait(false);
            Interlocked.Add(ref _resultLength, lengthOf(result));
            return new BatchOutcome<T>(result);
        }
        catch (ActorsException exception)
        {
            return new BatchOutcome<T>(exception);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // It must not hide the outcomes of the other items.
            var detail = "An unexpected error occurred, so it is unknown whether the item was carried out. The log has the details.";
            return new BatchOutcome<T>(new UnexpectedItemException(new Refusal(ActorsErrorCode.OutcomeUnknown, detail), exception));
        }
    }

    private Refusal? FindReachedLimit()
    {
        if (Volatile.Read(ref _resultLength) >= Batch.ResultLengthMax) return NotAttempted("The results of the batch have reached 8 MiB.");
        if (time.GetElapsedTime(_began) < timeLimit) return null;
        return NotAttempted(FormattableString.Invariant($"The batch has reached its time limit of {timeLimit.TotalSeconds} s."));
    }

    /// <summary>Returns why the items after this one must not be sent, or null.</summary>
    private static Refusal? FindObstacle(int index, ActorsException? error)
    {
        if (error is null || error.Code.Decides()) return null;

        // A repeat can still execute such a command, and must find it before the later ones.
        return NotAttempted($"Item {index}, an earlier command to the same entity, has to be repeated first.");
    }

    private static Refusal NotAttempted(string obstacle)
        => new(ActorsErrorCode.NotAttempted, $"{obstacle} Send this item again, without those that are done.");
}

/// <summary>An item of a batch has failed with an exception that is not ours. That is the inner one.</summary>
internal sealed class UnexpectedItemException(Refusal refusal, Exception inner) : ActorsException(refusal, inner);
