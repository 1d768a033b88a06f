using Actors.Commands;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Entities;

/// <summary>
/// Binds the key of a batch to the number of its items for one entity. Their request ids are derived from both, so the same key with an
/// item more or less would execute all of them again.
/// </summary>
internal sealed class BatchClaims(RecordCell<EntityState> cell)
{
    /// <summary>Far shorter than a claim is kept.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    /// <summary>The last claim that was found in the store. It saves the further items of its batch a read.</summary>
    private (string Key, int Count, TimeSpan At)? _found;

    /// <summary>
    /// Returns the receipt to write with the command, or why the command is refused. With neither, the key is claimed already.
    /// </summary>
    internal async ValueTask<(NewReceipt? Claim, Refusal? Refusal)> CheckAsync(CommandCall call, TimeSpan retention)
    {
        if (call.BatchKey is not { } key) return default;
        var isRemembered = _found is { } found && (found.Key, found.Count) == (key, call.BatchCount)
            && cell.Now.Elapsed - found.At < Memory;
        if (isRemembered) return default;

        // No caller's id has a line break. An array gets no mark, so a purge leaves it.
        var id = $"batch\n{key}";
        if (await cell.FindReceiptAsync(id) is not { } receipt)
        {
            if (await LegacyBatches.HadOneMoreAsync(cell, call)) return (null, Refuse(call, call.BatchCount + 1));
            return (new NewReceipt(id, RequestIdentity.AnyBody, StateJson.Write(new[] { call.BatchCount }), retention), null);
        }

        var count = StateJson.Read<int[]>(receipt.Reply)[0];
        _found = (key, count, cell.Now.Elapsed);
        return count == call.BatchCount ? default : (null, Refuse(call, count));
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

    private static Refusal Refuse(CommandCall call, int count) => new(
        ActorsErrorCode.RequestIdReused,
        $"The key '{call.BatchKey}' was used for a batch with {count} items for this entity, and this one has {call.BatchCount}. "
        + "Nothing was changed. Send the same batch again, or its unfinished items with the 'idempotencyKey' of their outcomes.");
}
