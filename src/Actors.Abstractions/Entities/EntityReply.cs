using System.Collections.Immutable;

namespace Actors.Entities;

/// <summary>The reply to <see cref="IEntityGrain.DescribeAsync"/>: <see cref="Found"/> or <see cref="Refused"/>.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Entities.EntityReply")]
internal abstract record EntityReply
{
    private EntityReply()
    {
    }

    /// <summary>The entity exists.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Entities.EntityReply.Found")]
    public sealed record Found([property: Id(0)] EntityDescription Entity) : EntityReply;

    /// <summary>The entity or its type does not exist.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Entities.EntityReply.Refused")]
    public sealed record Refused([property: Id(0)] Refusal Refusal) : EntityReply
    {
        /// <summary>The sends that a deleted or expired entity has left.</summary>
        [Id(1)]
        internal ImmutableArray<TimerDescription> Sends { get => field.IsDefault ? [] : field; init; } = [];
    }
}
