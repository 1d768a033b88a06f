namespace Actors.Storage;

/// <summary>The store is overloaded. Nothing was sent to the database.</summary>
internal sealed class StoreOverloadedException(string why)
    : Exception($"{why} Nothing was written. Try again later.");

/// <summary>
/// The outcome of a commit is unknown. Never treat this as a failure: drop the state in memory, read it again, and let the caller retry
/// with the same request id.
/// </summary>
internal sealed class CommitUnknownException(Exception inner)
    : Exception("The outcome of the commit is unknown because the connection failed or the response was lost. Read the record again.", inner);

/// <summary>The database refused a write with an error. Nothing of it was written.</summary>
internal sealed class WriteFailedException(Exception inner)
    : Exception($"The database refused the write. Nothing was written. {inner.Message}", inner);

/// <summary>
/// Thrown by a driver if the database refused some writes of a batch with an error, such as a full disk. <see cref="Results"/> has the
/// results of the others. The keys of <see cref="Errors"/> are the positions in the batch.
/// </summary>
internal sealed class WritesFailedException(IReadOnlyList<WriteResult> results, IReadOnlyDictionary<int, Exception> errors)
    : Exception($"The database refused {errors.Count} of {results.Count} writes.", errors.Values.FirstOrDefault())
{
    public IReadOnlyList<WriteResult> Results { get; } = results;

    public IReadOnlyDictionary<int, Exception> Errors { get; } = errors;
}
