namespace Actors.Sagas;

/// <summary>A lock that a saga holds or waits for.</summary>
/// <param name="Step">The step that takes it.</param>
/// <param name="Name">The lock's name.</param>
/// <param name="FencingToken">The token of the saga's lease; null while it waits.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaLock")]
public sealed record SagaLock([property: Id(0)] string Step, [property: Id(1)] string Name, [property: Id(2)] long? FencingToken);
