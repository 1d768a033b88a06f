using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>A grain that owns the versions of one saga definition in JSON.</summary>
[Alias("Actors.Sagas.ISagaDefinitionGrain")]
internal interface ISagaDefinitionGrain : IGrainWithStringKey
{
    /// <summary>Adds a version, which never changes. Returns when it is durable. A repeat with the same document changes nothing.</summary>
    [Alias("Define")]
    Task<SagaDefinitionReply> DefineAsync(int version, string document, CancellationToken cancellationToken);

    /// <summary>Returns a version.</summary>
    [Alias("Describe")]
    Task<SagaDefinitionReply> DescribeAsync(int version, CancellationToken cancellationToken);

    /// <summary>
    /// Deletes a version if it has this hash, so that a repeat never deletes other content. Returns why it was refused, or null once the
    /// version with this hash is gone.
    /// </summary>
    [Alias("Delete")]
    Task<Refusal?> DeleteAsync(int version, string hash, CancellationToken cancellationToken);
}

/// <summary>The reply of a saga definition: <see cref="Done"/> or <see cref="Refused"/>.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaDefinitionReply")]
public abstract record SagaDefinitionReply
{
    private SagaDefinitionReply()
    {
    }

    /// <summary>The version exists.</summary>
    /// <param name="Plan">Its steps.</param>
    /// <param name="Document">The definition as JSON text.</param>
    /// <param name="Created">Whether this request added it.</param>
    [GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaDefinitionReply.Done")]
    public sealed record Done([property: Id(0)] SagaPlan Plan, [property: Id(1)] string Document, [property: Id(2)] bool Created = false)
        : SagaDefinitionReply
    {
        /// <summary>What is risky about a version that was added or repeated, and what to do.</summary>
        [Id(3)]
        public ImmutableArray<string> Warnings { get; init; } = [];
    }

    /// <summary>The request was refused. Nothing was changed.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaDefinitionReply.Refused")]
    public sealed record Refused([property: Id(0)] Refusal Refusal) : SagaDefinitionReply;
}
