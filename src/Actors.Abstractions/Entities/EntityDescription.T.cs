using System.Collections.Immutable;

namespace Actors.Entities;

/// <summary>An entity with its state as an object. <see cref="EntityDescription.As{TState}"/> creates it.</summary>
/// <typeparam name="TState">The type of the state, as in <see cref="Entity{TState}"/>.</typeparam>
[GenerateSerializer, Alias("Actors.Entities.EntityDescription`1")]
public sealed record EntityDescription<TState>
    where TState : class
{
    /// <summary>The entity's id.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The version. Each change increases it, also after the entity was deleted and created again.</summary>
    [Id(1)]
    public required long Version { get; init; }

    /// <summary>The state.</summary>
    [Id(2)]
    public required TState State { get; init; }

    /// <summary>The tags that the entity can be found by.</summary>
    [Id(3)]
    public required ImmutableArray<string> Tags { get; init; }

    /// <summary>The time of the last change, by the database's clock.</summary>
    [Id(4)]
    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>When the entity expires, by the database's clock; null if it never does.</summary>
    [Id(5)]
    public required DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The entity's timers, the next one first.</summary>
    [Id(6)]
    public ImmutableArray<TimerDescription> Timers { get; init; } = [];
}
