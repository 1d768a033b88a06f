using System.Security.Cryptography;
using Actors.Entities;
using Actors.Records;
using Actors.Storage;

namespace Actors.Erasure;

/// <summary>Prepares an entity for its purge whose encryption key is gone. Its grain cannot load it, and so cannot clear it.</summary>
internal static class UndecryptableEntities
{
    /// <summary>Replaces such a record with an empty one. Its fences are lost with its state.</summary>
    internal static async Task EmptyAsync(StoreRecords store, RecordKey key, ClearRecord request, CancellationToken cancellationToken)
    {
        if (!key.Kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal)) return;
        if (await CanReadAsync(store, key, cancellationToken)) return;

        // If this purge has cleared the record before, it now has a later state. The write expects a version from before the read.
        var cleared = await store.ReadReceiptAsync(key, request.RequestId, cancellationToken);
        if (cleared.Receipt is not null || await CanReadAsync(store, key, cancellationToken)) return;

        // After a conflict, the clearing fails if it still cannot load the record, and the purge is retried.
        await store.CommitAsync(new RecordWrite
        {
            Key = key,
            Action = WriteAction.Update,
            ExpectedVersion = cleared.Version,
            Epoch = store.EpochOf(key),
            State = StateJson.Write(new EntityState { State = EntityValue.Parse("{}") }),
            Status = EntityState.Present,
        });
    }

    private static async Task<bool> CanReadAsync(StoreRecords store, RecordKey key, CancellationToken cancellationToken)
    {
        try
        {
            await store.ReadAsync(key, cancellationToken);
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }
}
