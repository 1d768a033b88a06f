using System.Text.RegularExpressions;
using Actors.Entities;
using Actors.Locks;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>Reads the state of a row that any release has written, in the current format.</summary>
internal static partial class StoredRows
{
    /// <param name="row">The row.</param>
    /// <param name="now">The database's clock. A reader that never writes the state back can leave it out.</param>
    /// <exception cref="RecordFaultException">A later release has written the row in a format that this one does not know.</exception>
    internal static TState Read<TState>(StoredRecord row, DateTimeOffset? now = null)
        where TState : class
    {
        var json = SecondFormat.Unwrap(row.State);
        RefuseUnknownFormat(row.Key, json);
        if (typeof(TState) == typeof(LockState)) json = LegacyLocks.Upgrade(json);
        object state = StateJson.Read<TState>(json);
        return (TState)(state switch
        {
            EntityState { State: not null, Version: 0 } entity => entity with { Version = row.Version },
            SagaState { Start: 0 } saga => LegacySagas.Upgrade(saga, row, now ?? row.UpdatedAt),
            _ => state,
        });
    }

    private static void RefuseUnknownFormat(RecordKey key, string json)
    {
        var format = Format().Match(json).Groups[1];
        if (!format.Success || format.Value == "1") return;
        throw new RecordFaultException(
            ActorsErrorCode.Unavailable,
            $"'{key}' has the format {format.Value}, which this silo cannot read. Nothing was changed. "
            + "Upgrade all silos to the release that wrote it.");
    }

    [GeneratedRegex("""^\{"format":([^,}]{1,20})""")]
    private static partial Regex Format();
}
