using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>A saga definition of a build. New sagas start with the highest version.</summary>
/// <param name="Plan">Its steps.</param>
/// <param name="InputSchema">The JSON schema of the input, as JSON text.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaDefinitionDescription")]
public sealed record SagaDefinitionDescription([property: Id(0)] SagaPlan Plan, [property: Id(1)] string InputSchema)
{
    /// <summary>The signals that its sagas take.</summary>
    [Id(2)]
    public ImmutableArray<SagaSignalDescription> Signals { get; init; } = [];
}

/// <summary>A signal of a saga definition.</summary>
/// <param name="Name">The name in kebab case.</param>
/// <param name="Schema">The JSON schema of the payload, as JSON text.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaSignalDescription")]
public sealed record SagaSignalDescription([property: Id(0)] string Name, [property: Id(1)] string Schema);
