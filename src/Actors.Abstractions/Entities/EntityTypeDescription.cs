using System.Collections.Immutable;

namespace Actors.Entities;

/// <summary>An entity type with its commands. The schemas are JSON Schema (draft 2020-12) as JSON text.</summary>
/// <param name="Type">The name of the type, such as "stock".</param>
/// <param name="StateSchema">The schema of the state.</param>
/// <param name="Commands">The commands, by name.</param>
[GenerateSerializer, Immutable, Alias("Actors.Entities.EntityTypeDescription")]
public sealed record EntityTypeDescription(
    [property: Id(0)] string Type, [property: Id(1)] string StateSchema,
    [property: Id(2)] ImmutableArray<EntityCommandDescription> Commands)
{
    /// <summary>The indexes that queries can use.</summary>
    [Id(3)]
    public ImmutableArray<EntityIndexDescription> Indexes
    {
        // A default array cannot be enumerated.
        get => field.IsDefault ? [] : field;
        init;
    }
}

/// <summary>A command of an entity type.</summary>
/// <param name="Name">The name in kebab case.</param>
/// <param name="Schema">The schema of the command.</param>
/// <param name="ReplySchema">The schema of the reply.</param>
[GenerateSerializer, Immutable, Alias("Actors.Entities.EntityCommandDescription")]
public sealed record EntityCommandDescription([property: Id(0)] string Name, [property: Id(1)] string Schema, [property: Id(2)] string ReplySchema);
