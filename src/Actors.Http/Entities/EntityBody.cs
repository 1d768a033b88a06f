using Actors.Requests;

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
    string Type, string Id, long Version, JsonText? State, IReadOnlyList<string> Tags, DateTimeOffset UpdatedAt, DateTimeOffset? ExpiresAt)
{
    internal static EntityBody Of(EntityDescription entity)
    {
        JsonText? state = entity.State.Length == 0 ? null : new JsonText(entity.State);
        var expiresAt = entity.ExpiresAt?.ToUniversalTime();
        return new EntityBody(entity.Type, entity.Id, entity.Version, state, entity.Tags, entity.UpdatedAt.ToUniversalTime(), expiresAt);
    }
}

/// <summary>A document that was written.</summary>
/// <param name="Type">Its type.</param>
/// <param name="Id">Its id.</param>
/// <param name="Version">Its new version.</param>
internal sealed record DocumentBody(string Type, string Id, long Version);
