namespace Actors.Sagas;

/// <summary>Sagas that have not ended, and whose steps no silo has. They cannot continue, and take no signals.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.StrandedSagas")]
public sealed record StrandedSagas
{
    /// <summary>The definition's name.</summary>
    [Id(0)]
    public required string Definition { get; init; }

    /// <summary>The version of the definition that they were started with.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary><see cref="SagaErrorCodes.DefinitionMissing"/> or <see cref="SagaErrorCodes.DefinitionChanged"/>.</summary>
    [Id(2)]
    public required string Code { get; init; }

    /// <summary>What to do.</summary>
    [Id(3)]
    public required string Remedy { get; init; }

    /// <summary>The number of these sagas.</summary>
    [Id(4)]
    public required long Count { get; init; }

    /// <summary>Whether there can be more, because the count has not finished.</summary>
    [Id(5)]
    public required bool HasMore { get; init; }

    /// <summary>The id of one of them.</summary>
    [Id(6)]
    public required string Id { get; init; }

    /// <summary>Whether they are jobs, whose class no silo has.</summary>
    [Id(70)]
    public bool IsJob { get; init; }
}
