namespace Actors.Records;

/// <summary>A record as an observer sees it.</summary>
/// <param name="Value">The record; null if it does not exist.</param>
/// <param name="Version">Its version; 0 if it does not exist.</param>
/// <param name="IsLast">Whether it will not change again.</param>
internal sealed record Observation<T>(T? Value, long Version, bool IsLast = false)
    where T : class
{
    internal static Observation<T> Absent { get; } = new(null, 0);
}

/// <summary>The calls to the grain of an observed record. They throw <see cref="ActorsException"/> for a refusal.</summary>
internal interface IObservedRecord<T>
    where T : class
{
    /// <summary>Identifies the record among those of <typeparamref name="T"/>, such as "stock/apple".</summary>
    string Name { get; }

    /// <summary>Returns the record when it has another version, or null after the wait. It is one attempt, with any exception.</summary>
    Task<Observation<T>?> WaitAsync(long seenVersion, CancellationToken cancellationToken);

    /// <summary>A linearizable read, with retries.</summary>
    Task<Observation<T>> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Returns why an observer that has seen a version cannot go on after the record is gone; null if it can.</summary>
    Refusal? RefuseAbsence();

    /// <summary>Returns the exception that callers of this kind of record expect.</summary>
    ActorsException ExceptionOf(Refusal refusal);
}
