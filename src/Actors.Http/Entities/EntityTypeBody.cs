using System.Text.Json;
using Actors.Entities.Queries;

namespace Actors.Entities;

/// <summary>An entity type.</summary>
/// <param name="Type">Its name.</param>
/// <param name="StateSchema">The JSON schema of the state.</param>
/// <param name="Commands">The commands that its entities take.</param>
internal sealed record EntityTypeBody(string Type, JsonElement StateSchema, IReadOnlyList<EntityCommandBody> Commands)
{
    /// <summary>The indexes that queries can use.</summary>
    public IReadOnlyList<EntityIndexBody> Indexes { get; init; } = [];

    internal static EntityTypeBody Of(EntityTypeDescription type) => new(type.Type, Schema(type.StateSchema), [.. type.Commands.Select(
        command => new EntityCommandBody(command.Name, Schema(command.Schema), Schema(command.ReplySchema)))])
    {
        Indexes = [.. type.Indexes.Select(index => new EntityIndexBody(index.Members, index.IsReady))],
    };

    private static JsonElement Schema(string json) => JsonSerializer.Deserialize<JsonElement>(json, ActorsJson.Options);
}

/// <summary>A command of an entity type.</summary>
/// <param name="Name">Its name in the address.</param>
/// <param name="Schema">The JSON schema of the request's body.</param>
/// <param name="ReplySchema">The JSON schema of the reply.</param>
internal sealed record EntityCommandBody(string Name, JsonElement Schema, JsonElement ReplySchema);
