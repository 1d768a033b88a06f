using Actors.Storage;

namespace Actors.Entities;

/// <summary>Makes descriptions of stored entities.</summary>
internal static class EntityDescriptions
{
    internal static EntityDescription Of(RecordKey key, EntityState state) => new()
    {
        Type = key.Kind[EntityAttribute.KindPrefix.Length..],
        Id = key.Key,
        Version = state.Version,
        State = state.State?.Json ?? "",
        Tags = state.Tags,
        UpdatedAt = state.UpdatedAt,
        ExpiresAt = state.ExpiresAt,
        Timers = [.. state.TimersAndSends.Select(timer => timer.Describe())],
    };
}
