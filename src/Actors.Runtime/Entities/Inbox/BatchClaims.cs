using Actors.Commands;
using Actors.Records;
using Actors.Storage;

namespace Actors.Entities;

/// <summary>
/// Binds the key of a batch to its layout for one entity. Request ids are derived from both, so the same key with an item more or less
/// would execute all of them again.
/// </summary>
internal sealed class BatchClaims(RecordCell<EntityState> cell, TimeSpan retention)
{
    private const int RecentMax = 16;

    /// <summary>Far shorter than a claim is kept.</summary>
    private static readonly TimeSpan CacheDuration = TimeSpan.FromSeconds(10);

    /// <summary>Recent claims by their keys. They save the further items of a batch a read.</summary>
    private readonly Dictionary<string, (BatchLayout Layout, TimeSpan At)> _recent = [];

    /// <summary>Executes an item, and stores the claim with it if it writes.</summary>
    internal delegate Task<InboxReply> Commit(NewReceipt? claim);

    /// <summary>Executes an item, unless its key belongs to another batch. The layout is null if its id has arrived on its own.</summary>
    internal async Task<InboxReply> CommitAsync(BatchItemId item, BatchLayout? layout, Commit commit)
    {
        // Nearly every batch is new, so its first write asks the store instead of a read.
        var seemsNew = item.Position == 1 && layout is not null;
        while (true)
        {
            var claimed = seemsNew ? null : await FindAsync(item.Key);
            var refused = claimed is null ? null : await CompareAsync(item, layout ?? new BatchLayout(item.Count), claimed);
            if (refused is not null) return new InboxReply(refused, ReplyOrigin.Unwritten);

            try
            {
                if (claimed is not null) return await commit(claim: null);

                // A caller's own id can have this form by chance, so it claims nothing.
                if (layout is null) return await commit(claim: null);

                var result = await commit(ClaimOf(item, layout));
                if (result.Origin != ReplyOrigin.Written) return await FinishAsync(item, layout, result);
                if (layout.Count > 1) Remember(item.Key, layout);
                return result;
            }
            catch (BarExistsException)
            {
                // Nothing was written. The next round reads the claim.
                seemsNew = false;
            }
        }
    }

    // No caller's id has a line break.
    private static string IdOf(string key) => $"batch\n{key}";

    // An array gets no mark, so a purge leaves it.
    private NewReceipt ClaimOf(BatchItemId item, BatchLayout layout)
        => new(IdOf(item.Key), RequestIdentity.AnyBody, StateJson.Write(new[] { layout.Count, layout.Gaps, layout.GapsHash }), retention);

    /// <summary>Writes the claim if its item has not, because the batch reports the ids of this item and the later ones.</summary>
    private async ValueTask<InboxReply> FinishAsync(BatchItemId item, BatchLayout layout, InboxReply result)
    {
        if (await FindAsync(item.Key) is { } claimed)
        {
            var refused = await CompareAsync(item, layout, claimed);
            return refused is null ? result : new InboxReply(refused, ReplyOrigin.Unwritten);
        }

        // Only a last item succeeds without a receipt, and then no id is reported.
        if (result.Reply is CommandReply.Done { Replayed: false }) return result;

        var claim = ClaimOf(item, layout);
        await cell.ExecuteAsync(
            (image, now) => EntityMachine.WriteReceipt(image, result.Reply, retention, now) with { Bars = [claim], CommitsAlone = true });
        return result;
    }

    private async ValueTask<BatchLayout?> FindAsync(string key)
    {
        if (_recent.TryGetValue(key, out var known) && cell.Now.Elapsed - known.At < CacheDuration) return known.Layout;
        if (await cell.FindReceiptAsync(IdOf(key)) is not { } receipt) return null;

        var numbers = StateJson.Read<int[]>(receipt.Reply);
        var layout = new BatchLayout(numbers[0], numbers.ElementAtOrDefault(1), numbers.ElementAtOrDefault(2));
        Remember(key, layout);
        return layout;
    }

    private void Remember(string key, BatchLayout layout)
    {
        if (_recent.Count >= RecentMax) _recent.Clear();
        _recent[key] = (layout, cell.Now.Elapsed);
    }

    /// <summary>Refuses an item of a changed batch, unless its own receipt can answer it.</summary>
    private async ValueTask<CommandReply?> CompareAsync(BatchItemId item, BatchLayout layout, BatchLayout first)
    {
        if (layout.CanRepeat(first) || await cell.FindReceiptAsync(item.ToString()) is not null) return null;
        var difference = layout.Count == first.Count ? "its own keys or invalid items in other places" : $"{layout.Count}";
        return new CommandReply.Refused(new Refusal(
            ActorsErrorCode.RequestIdReused,
            $"The key '{item.Key}' was used for a batch with {first.Count} items for this entity, and this one has {difference}. "
            + "Nothing was changed. Send the first batch again, or its unfinished items with the 'idempotencyKey' of their outcomes."));
    }
}
