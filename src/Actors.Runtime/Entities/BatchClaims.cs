using Actors.Commands;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Entities;

/// <summary>
/// Binds the key of a batch to its layout for one entity. Request ids are derived from both, so the same key with an item more or less
/// would execute all of them again.
/// </summary>
internal sealed class BatchClaims(RecordCell<EntityState> cell)
{
    /// <summary>Far shorter than a claim is kept.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    /// <summary>The last claim that was found in the store. It saves the further items of its batch a read.</summary>
    private (string Key, BatchLayout Layout, TimeSpan At)? _found;

    /// <summary>Returns the receipt to write with the command, or why the command is refused, or neither.</summary>
    internal async ValueTask<(NewReceipt? Claim, Refusal? Refusal)> CheckAsync(CommandCall call, TimeSpan retention)
    {
        if (BatchItemId.Parse(call.RequestId) is not { } item) return default;
        if (await FindAsync(item.Key) is { } claimed) return (null, await CompareAsync(item, call.Batch ?? new(item.Count), claimed));

        // A caller's own id can have this form by chance, so it claims nothing.
        if (call.Batch is not { } layout) return default;
        var earlier = await LegacyBatches.FindAsync(cell, item);
        if (earlier is not null && await CompareAsync(item, layout, earlier) is { } refusal) return (null, refusal);

        // An array gets no mark, so a purge leaves it.
        var numbers = StateJson.Write(new[] { layout.Count, layout.Gaps, layout.GapsHash });
        return (new NewReceipt(IdOf(item.Key), RequestIdentity.AnyBody, numbers, retention), null);
    }

    /// <summary>Writes the claim, unless its command has. Returns the command's reply, or a refusal if another batch was faster.</summary>
    internal async Task<CommandReply> EnsureAsync(CommandCall call, CommandReply reply, TimeSpan retention)
    {
        var (unwritten, refusal) = await CheckAsync(call, retention);
        if (refusal is not null) return new CommandReply.Refused(refusal);
        if (unwritten is not { } claim) return reply;
        return await cell.ExecuteAsync(
            (image, now) => EntityMachine.WriteReceipt(image, reply, retention, now) with { Bars = [claim], CommitsAlone = true });
    }

    // No caller's id has a line break.
    private static string IdOf(string key) => $"batch\n{key}";

    private async ValueTask<BatchLayout?> FindAsync(string key)
    {
        if (_found is { } found && found.Key == key && cell.Now.Elapsed - found.At < Memory) return found.Layout;
        if (await cell.FindReceiptAsync(IdOf(key)) is not { } receipt) return null;

        var numbers = StateJson.Read<int[]>(receipt.Reply);
        var layout = new BatchLayout(numbers[0], numbers.ElementAtOrDefault(1), numbers.ElementAtOrDefault(2));
        _found = (key, layout, cell.Now.Elapsed);
        return layout;
    }

    /// <summary>Refuses an item of a changed batch, unless its own receipt can answer it.</summary>
    private async ValueTask<Refusal?> CompareAsync(BatchItemId item, BatchLayout layout, BatchLayout first)
    {
        if (layout.CanRepeat(first) || await cell.FindReceiptAsync(item.ToString()) is not null) return null;
        var difference = layout.Count == first.Count ? "its own keys or invalid items in other places" : $"{layout.Count}";
        return new Refusal(
            ActorsErrorCode.RequestIdReused,
            $"The key '{item.Key}' was used for a batch with {first.Count} items for this entity, and this one has {difference}. "
            + "Nothing was changed. Send the first batch again, or its unfinished items with the 'idempotencyKey' of their outcomes.");
    }
}
