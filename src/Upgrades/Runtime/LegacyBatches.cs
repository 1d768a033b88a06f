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
    /// <summary>Returns the layout with one item more, if the item has a receipt under the id that it had there.</summary>
    internal static async Task<BatchLayout?> FindAsync(RecordCell<EntityState> cell, BatchItemId item)
    {
        var earlier = item with { Count = item.Count + 1 };
        return await cell.FindReceiptAsync(earlier.ToString()) is null ? null : new BatchLayout(earlier.Count);
    }
}
