using Actors.Commands;
using Actors.Entities;
using Actors.Records;

namespace Actors.Upgrades;

/// <summary>
/// 0.3.0 stored no claim for a batch, and its manual said to repeat one without its failed item. Receipts are found only by their whole
/// ids, so that one change is looked for, and not each of 10,000 counts.
/// </summary>
internal static class LegacyBatches
{
    /// <summary>Whether an item has a receipt under the id that it had in a batch with one item more, and none under its own.</summary>
    internal static async Task<bool> HadOneMoreAsync(RecordCell<EntityState> cell, CommandCall item)
    {
        var id = item.RequestId!;
        var earlierId = FormattableString.Invariant($"{id[..id.LastIndexOf('/')]}/{item.BatchCount + 1}");
        return await cell.FindReceiptAsync(earlierId) is not null && await cell.FindReceiptAsync(id) is null;
    }
}
