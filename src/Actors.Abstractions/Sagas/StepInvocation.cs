namespace Actors.Sagas;

/// <summary>
/// What a step's method or grain needs to take effect once, although it is called at least once. An HTTP step gets the same in headers.
/// </summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.StepInvocation")]
public sealed record StepInvocation
{
    /// <summary>The same in every attempt of this request, and different for every other request. A step and its undo have two.</summary>
    [Id(0)]
    public required string IdempotencyKey { get; init; }

    /// <summary>
    /// For a step, whether an earlier attempt may have been executed. For an undo, whether its step may never have been executed.
    /// </summary>
    [Id(1)]
    public bool IsInDoubt { get; init; }

    /// <summary>For the undo of a step that calls a method or a grain, the idempotency key of that step. Otherwise null.</summary>
    [Id(2)]
    public string? Undoes { get; init; }

    /// <summary>Whether no undo follows a refusal, as for a pivot. An attempt that arrives late must then be refused too.</summary>
    [Id(3)]
    public bool IsRefusalFinal { get; init; }
}
