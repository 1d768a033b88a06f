using System.Text.Json;
using Actors.Entities;
using Actors.Records;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>An entity of 0.1.0 has no version in its state, and shows that of its row.</summary>
internal static class LegacyEntities
{
    internal static EntityState Upgrade(EntityState entity, StoredRecord row)
        => entity is { State: not null, Version: 0 } ? entity with { Version = row.Version } : entity;

    /// <summary>Returns the state for a write that raises the row's version, but must not change the one that callers see.</summary>
    internal static string WithOwnVersion(StoredRecord row)
    {
        try
        {
            var state = EntityState.Type.Read(row);
            var json = RowFormats.Unwrap(row, EntityState.Type.LatestFormat);
            var showsRowVersion = state.Version != StateJson.Read<EntityState>(json).Version;
            return showsRowVersion ? EntityState.Type.Write(state) : row.State;
        }
        catch (Exception exception) when (exception is JsonException or RecordFaultException)
        {
            // No caller of this build sees a version of it. Its entries say that it cannot be read.
            return row.State;
        }
    }
}
