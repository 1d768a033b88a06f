using System.Collections.Immutable;
using System.Text.Json;
using Actors.Contracts;

namespace Actors.Entities;

/// <summary>An entity with its state.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Entities.EntityDescription")]
public sealed record EntityDescription
{
    [Id(20)]
    private readonly ImmutableArray<TimerDescription> _timers;

    /// <summary>The name of the entity type.</summary>
    [Id(0)]
    public required string Type { get; init; }

    /// <summary>The entity's id.</summary>
    [Id(1)]
    public required string Id { get; init; }

    /// <summary>The version. Each change increases it, also after the entity was deleted and created again.</summary>
    [Id(2)]
    public required long Version { get; init; }

    /// <summary>The state as JSON text.</summary>
    [Id(3)]
    public required string State { get; init; }

    /// <summary>The tags that the entity can be found by.</summary>
    [Id(4)]
    public required ImmutableArray<string> Tags { get; init; }

    /// <summary>The time of the last change, by the database's clock.</summary>
    [Id(5)]
    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>When the entity expires, by the database's clock; null if it never does.</summary>
    [Id(6)]
    public required DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The entity's timers, the next one first. A summary has none.</summary>
    public ImmutableArray<TimerDescription> Timers
    {
        // A default array cannot be enumerated.
        get => _timers.IsDefault ? [] : _timers;
        init => _timers = value;
    }

    /// <summary>Reads the state. Unknown members are ignored, and missing ones that are not required get their default.</summary>
    /// <typeparam name="TState">The type of the state, as in <see cref="Entity{TState}"/>.</typeparam>
    /// <exception cref="JsonException">The state does not match <typeparamref name="TState"/>, or a member seems renamed.</exception>
    public EntityDescription<TState> As<TState>()
        where TState : class
        => new()
        {
            Id = Id,
            Version = Version,
            State = StoredJson.Default.Read<TState>(State),
            Tags = Tags,
            UpdatedAt = UpdatedAt,
            ExpiresAt = ExpiresAt,
            Timers = Timers,
        };
}
