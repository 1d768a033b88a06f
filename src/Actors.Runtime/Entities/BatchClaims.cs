using Actors.Commands;
using Actors.Records;
using Actors.Storage;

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
            return (new NewReceipt(id, RequestIdentity.AnyBody, StateJson.Write(new[] { call.BatchCount }), retention), null);
        }

        var count = StateJson.Read<int[]>(receipt.Reply)[0];
        _found = (key, count, cell.Now.Elapsed);
        if (count == call.BatchCount) return default;
        return (null, new Refusal(
            ActorsErrorCode.RequestIdReused,
            $"The key '{key}' was used for a batch with {count} items for this entity, and this one has {call.BatchCount}. "
            + "Nothing was changed. Send the same batch again, or its unfinished items with the 'idempotencyKey' of their outcomes."));
    }

    /// <summary>Writes a claim whose command has written nothing.</summary>
    internal Task WriteAsync(NewReceipt claim, CommandReply reply) => cell.ExecuteAsync(
        (image, now) => EntityMachine.WriteReceipt(image, reply, claim.Retention, now) with { Bars = [claim], CommitsAlone = true });
}
