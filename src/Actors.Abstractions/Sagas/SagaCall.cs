namespace Actors.Sagas;

/// <summary>
/// A call of a saga that has no result yet: of a step, of an item of a loop, or of an undo. It is made from the saga's data by the build
/// that describes the saga. Secrets are shown as "***".
/// </summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaCall")]
public sealed record SagaCall
{
    /// <summary>The step.</summary>
    [Id(0)]
    public required string Step { get; init; }

    /// <summary>If the step is a loop, the item, from 0; otherwise null.</summary>
    [Id(1)]
    public int? Item { get; init; }

    /// <summary>Whether the call undoes the step.</summary>
    [Id(2)]
    public bool IsUndo { get; init; }

    /// <summary>Whether an earlier attempt may have been executed.</summary>
    [Id(3)]
    public bool IsInDoubt { get; init; }

    /// <summary>The kind of its target: "http", "method", or a kind of record such as "entity/stock" or "saga/refund".</summary>
    [Id(4)]
    public required string Kind { get; init; }

    /// <summary>The method of an HTTP request; otherwise null.</summary>
    [Id(5)]
    public string? Method { get; init; }

    /// <summary>The address of an HTTP request; otherwise null.</summary>
    [Id(6)]
    public string? Address { get; init; }

    /// <summary>The idempotency key of an HTTP request, or of the call of a method or a grain; otherwise null.</summary>
    [Id(7)]
    public string? IdempotencyKey { get; init; }

    /// <summary>The id of the entity that gets the command; otherwise null.</summary>
    [Id(8)]
    public string? EntityId { get; init; }

    /// <summary>The name of the command to an entity; otherwise null.</summary>
    [Id(9)]
    public string? Command { get; init; }

    /// <summary>If the definition cannot make the call, the code of that failure, such as "definition-failed"; otherwise null.</summary>
    [Id(10)]
    public string? Fault { get; init; }

    /// <summary>The name of the service or the grain interface whose method is called; otherwise null.</summary>
    [Id(11)]
    public string? TargetType { get; init; }

    /// <summary>The key of the grain that is called; otherwise null.</summary>
    [Id(12)]
    public string? GrainKey { get; init; }

    /// <summary>The id of the child that the call starts; otherwise null. <see cref="Kind"/> has its definition.</summary>
    [Id(13)]
    public string? ChildId { get; init; }
}
