using System.Text.Json;

namespace Actors.Entities;

/// <summary>An entity.</summary>
/// <param name="Type">Its type.</param>
/// <param name="Id">Its id.</param>
/// <param name="Version">Rises with every change. Send it as 'If-Match' to change exactly this version.</param>
/// <param name="State">Its state, with '***' instead of secrets. Left out with 'view=summary'.</param>
/// <param name="Tags">Its tags.</param>
/// <param name="UpdatedAt">When it last changed.</param>
/// <param name="ExpiresAt">When it is deleted.</param>
internal sealed record EntityBody(
    string Type, string Id, long Version, JsonElement? State, IReadOnlyList<string> Tags, DateTimeOffset UpdatedAt, DateTimeOffset? ExpiresAt)
{
    internal static EntityBody Of(EntityDescription entity)
    {
        return new EntityBody(
            entity.Type, entity.Id, entity.Version, entity.State.Length == 0 ? null : Read(entity.State), entity.Tags, entity.UpdatedAt.ToUniversalTime(), entity.ExpiresAt?.ToUniversalTime());
    }

    internal static JsonElement Read(string json)
    {
        // A document is one level deeper than it was in its request.
        using var state = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = ActorsJson.DepthMax + 1 });
        return state.RootElement.Clone();
    }
}

/// <summary>A document that was written.</summary>
/// <param name="Type">Its type.</param>
/// <param name="Id">Its id.</param>
/// <param name="Version">Its new version.</param>
internal sealed record DocumentBody(string Type, string Id, long Version);
