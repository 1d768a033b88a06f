namespace Actors.Entities;

/// <summary>The outcome of one item of a batch: a value or an error.</summary>
/// <typeparam name="T">What the single call would return.</typeparam>
[GenerateSerializer, Alias("Actors.Entities.BatchOutcome`1")]
public sealed class BatchOutcome<T>
{
    [Id(0)]
    private readonly Exception? _error;

    [Id(1)]
    private readonly T _value = default!;

    /// <summary>Creates the outcome of an item that has succeeded.</summary>
    public BatchOutcome(T value) => _value = value;

    /// <summary>Creates the outcome of an item that has not succeeded.</summary>
    public BatchOutcome(ActorsException error) => _error = error ?? throw new ArgumentNullException(nameof(error));

    /// <summary>Why the item has not succeeded; null if it has.</summary>
    public ActorsException? Error => (ActorsException?)_error;

    /// <summary>The item's result.</summary>
    /// <exception cref="ActorsException">The <see cref="Error"/>, so that a failure is not taken for an empty result.</exception>
    public T Value => Error is null ? _value : throw Error;
}
