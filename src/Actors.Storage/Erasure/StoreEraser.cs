namespace Actors.Storage;

/// <summary>Removes the contents of records' events and receipts from all databases. Every method can be repeated.</summary>
internal sealed class StoreEraser(IReadOnlyList<IStoreDriver> databases, SecretCipher cipher, Action forgetRecentEvents)
{
    /// <summary>The type of an event whose content was removed. No user can give an event this type.</summary>
    internal const string PurgedType = "$purged";

    /// <summary>The type of the audit event of a purge.</summary>
    internal const string CompletedType = "purge-completed";

    // A reply can have a megabyte.
    private const int RepliesPerRead = 50;
    private const int RowsPerWrite = 1000;

    /// <summary>Empties the events that records have below a version. Returns the last of them for each record and database.</summary>
    /// <param name="records">The records, with the first versions that stay.</param>
    /// <param name="copies">Other events that quote those.</param>
    /// <param name="cancellationToken">Cancels the work.</param>
    internal async Task<Dictionary<(RecordKey Key, string Database), FeedPosition>> EraseEventsAsync(
        IReadOnlyDictionary<RecordKey, long> records, EventCopies copies, CancellationToken cancellationToken)
    {
        var last = new Dictionary<(RecordKey Key, string Database), FeedPosition>();
        List<string> names = [.. records.Keys.Select(key => key.ToString())];
        foreach (var database in databases)
        {
            await foreach (var found in database.Eraser.FindEventsAsync(names, copies.Type, cancellationToken).ConfigureAwait(false))
            {
                foreach (var own in found.Where(IsErased)) last[(own.Key, database.Id)] = own.Position;
                foreach (var some in found.Select(Replace).OfType<FoundEvent>().Chunk(RowsPerWrite))
                {
                    await database.Eraser.ReplaceEventsAsync(some, cancellationToken).ConfigureAwait(false);
                }
            }
        }

        forgetRecentEvents();
        return last;

        bool IsErased(FoundEvent found) => found.Version < records.GetValueOrDefault(found.Key);

        FoundEvent? Replace(FoundEvent found)
        {
            if (IsErased(found)) return found.Type == PurgedType ? null : found with { Type = PurgedType, Data = "{}" };
            if (found.Type != copies.Type || found.Key.Kind != copies.Kind) return null;

            // Without its key, nobody can tell or read what it quotes.
            if (!cipher.HasKeyOf(found.Data)) return null;
            return copies.Clean(cipher.Decrypt(found.Key, found.Data) ?? found.Data) is { } data ? found with { Data = data } : null;
        }
    }

    /// <summary>Replaces the receipts that records have below a version, and those that sagas' steps have at any record.</summary>
    /// <param name="records">The records, with the first versions that stay.</param>
    /// <param name="sagas">The <see cref="ReceiptMarks"/> of the sagas.</param>
    /// <param name="clean">Returns what stays of a receipt. It gets null for that of a step, whose record is not known.</param>
    /// <param name="undecryptable">Replaces a receipt of one of the records whose key is missing, whatever its version is.</param>
    /// <param name="cancellationToken">Cancels the work.</param>
    internal async Task EraseReceiptsAsync(
        IReadOnlyDictionary<RecordKey, long> records,
        IEnumerable<string> sagas,
        Func<(RecordKey Key, StoredReceipt Receipt)?, StoredReceipt> clean,
        StoredReceipt undecryptable,
        CancellationToken cancellationToken)
    {
        var owners = records.Keys.ToDictionary(ReceiptMarks.Of);
        List<string> marks = [.. owners.Keys, .. sagas];
        foreach (var eraser in databases.Select(database => database.Eraser))
        {
            await foreach (var found in eraser.FindReceiptsAsync(marks, cancellationToken).ConfigureAwait(false))
            {
                foreach (var some in found.Chunk(RepliesPerRead))
                {
                    var replies = await eraser.ReadRepliesAsync(some, cancellationToken).ConfigureAwait(false);
                    var changes = some.Where(receipt => replies.ContainsKey(receipt.Id))
                        .Select(receipt => (Found: receipt, Next: Replace(receipt, replies[receipt.Id])!))
                        .Where(change => change.Next is not null);
                    await eraser.ReplaceReceiptsAsync([.. changes], cancellationToken).ConfigureAwait(false);
                }
            }
        }

        StoredReceipt? Replace(FoundReceipt found, string reply)
        {
            if (!owners.TryGetValue(found.Marks[..ReceiptMarks.Length], out var key)) return clean(null);

            if (!cipher.HasKeyOf(reply)) return undecryptable;

            // Another purge may have replaced it since the scan.
            var receipt = cipher.Decrypt(key, new StoredReceipt("", Guid.Empty, reply));
            var bare = ReceiptMarks.Remove(key, receipt);
            return bare != receipt && ReceiptMarks.VersionOf(receipt.Reply) < records[key] ? clean((key, bare)) : null;
        }
    }

    /// <summary>Replaces the receipts of the steps of deleted sagas that had a tag.</summary>
    internal async Task EraseTracedAsync(string tagMark, StoredReceipt replacement, CancellationToken cancellationToken)
    {
        HashSet<string> sagas = [];
        foreach (var database in databases)
        {
            await foreach (var traces in database.Eraser.FindReceiptsAsync([tagMark], cancellationToken).ConfigureAwait(false))
            {
                sagas.UnionWith(traces.Select(trace => trace.Marks[ReceiptMarks.Length..]));
            }
        }

        if (sagas.Count == 0) return;
        foreach (var eraser in databases.Select(database => database.Eraser))
        {
            await foreach (var found in eraser.FindReceiptsAsync(sagas, cancellationToken).ConfigureAwait(false))
            {
                // The traces of this tag stay for a repeat.
                foreach (var some in found.Where(one => !one.Marks.StartsWith(tagMark, StringComparison.Ordinal)).Chunk(RowsPerWrite))
                {
                    await eraser.ReplaceReceiptsAsync([.. some.Select(one => (one, replacement))], cancellationToken).ConfigureAwait(false);
                }
            }
        }
    }

    /// <inheritdoc cref="IDatabaseEraser.CompactAsync"/>
    internal Task CompactAsync(CancellationToken cancellationToken)
        => Task.WhenAll(databases.Select(database => database.Eraser.CompactAsync(cancellationToken)));
}

/// <summary>Events that can quote the events of other records.</summary>
/// <param name="Kind">The kind of their records.</param>
/// <param name="Type">Their type.</param>
/// <param name="Clean">Returns the data without the quote, or null if it stays as it is.</param>
internal sealed record EventCopies(string Kind, string Type, Func<string, string?> Clean);
