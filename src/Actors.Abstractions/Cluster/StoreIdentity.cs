using System.Text.Json.Serialization;

namespace Actors.Cluster;

/// <summary>Tells one store from another. The table of an outbox stores it as JSON.</summary>
/// <param name="Id">The id of the store's first database, which a restore, an import and growth all keep. Null in memory.</param>
/// <param name="Place">Where the store is, without secrets.</param>
/// <param name="IsProvisional">Whether it belongs to Development or a demo, where stores are thrown away.</param>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.StoreIdentity")]
internal sealed record StoreIdentity([property: Id(0)] string? Id, [property: Id(1)] string Place, [property: Id(2)] bool IsProvisional)
{
    /// <summary>A paused store may be the trial of a backup, which has the id of the real one.</summary>
    [Id(3), JsonIgnore]
    public bool IsPaused { get; init; }
}
