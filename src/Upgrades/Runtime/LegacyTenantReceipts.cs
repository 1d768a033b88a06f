using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>Up to 0.7.0, the receipt of a tenant's request had the bare request id. A repeat across the upgrade must find it.</summary>
internal static class LegacyTenantReceipts
{
    /// <summary>Only a later release stores a tenant, so such an entity was created after the upgrade.</summary>
    internal static bool MayExist(EntityState? entity) => entity?.Tenant is null;

    /// <summary>Returns the receipt of this very request. One with another body may be another tenant's, and is ignored.</summary>
    internal static async Task<StoredReceipt?> FindAsync(RecordCell<EntityState> cell, CommandCall call, EntityType type)
    {
        if (await cell.FindEarlierReceiptAsync(call.RequestId!) is not { } receipt) return null;
        return CommandIdentities.Of(call, type, TimeSpan.Zero, EntityReceipts.Read).Fits(receipt) ? receipt : null;
    }
}
