namespace Actors.Storage.Memory;

/// <summary>Finds and replaces events and receipts in the tables of a <see cref="MemoryDatabase"/>.</summary>
internal sealed class MemoryEraser(MemoryTables tables, Lock gate) : IDatabaseEraser
{
    public IAsyncEnumerable<IReadOnlyList<FoundEvent>> FindEventsAsync(
        IReadOnlyCollection<string> records, string type, CancellationToken cancellationToken)
    {
        var names = records.ToHashSet();
        lock (gate)
        {
            return AsChunk(
                from stored in tables.Events
                where stored.Type == type || names.Contains(stored.Key.ToString())
                select new FoundEvent(stored.Position, stored.Key, stored.Version, stored.Type, stored.Type == type ? stored.Data : ""));
        }
    }

    public Task ReplaceEventsAsync(IReadOnlyList<FoundEvent> events, CancellationToken cancellationToken)
    {
        var byPosition = events.ToDictionary(found => found.Position);
        lock (gate)
        {
            for (var i = 0; i < tables.Events.Count; i++)
            {
                if (!byPosition.TryGetValue(tables.Events[i].Position, out var next)) continue;
                tables.Events[i] = tables.Events[i] with { Type = next.Type, Data = next.Data, By = "", Metadata = null };
            }
        }

        return Task.CompletedTask;
    }

    public IAsyncEnumerable<IReadOnlyList<FoundReceipt>> FindReceiptsAsync(
        IReadOnlyCollection<string> marks, CancellationToken cancellationToken)
    {
        var wanted = marks.ToHashSet();
        lock (gate)
        {
            return AsChunk(
                from kept in tables.Receipts
                let receipt = kept.Value.Receipt
                let isEncrypted = receipt.Reply.StartsWith(SecretCipher.Prefix, StringComparison.Ordinal)
                let id = isEncrypted ? receipt.BodyHash : ReceiptMarks.ToId(receipt.Reply)
                let both = id.ToString("N")
                where wanted.Contains(both[..ReceiptMarks.Length]) || wanted.Contains(both[ReceiptMarks.Length..])
                select new FoundReceipt(kept.Key, both, kept.Value.ExpiresAt.UtcTicks));
        }
    }

    public Task<Dictionary<Guid, string>> ReadRepliesAsync(IReadOnlyList<FoundReceipt> receipts, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            return Task.FromResult(
                receipts.Where(Exists).ToDictionary(found => found.Id, found => tables.Receipts[found.Id].Receipt.Reply));
        }
    }

    public Task CompactAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task ReplaceReceiptsAsync(IReadOnlyList<(FoundReceipt Found, StoredReceipt Next)> receipts, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            foreach (var (found, next) in receipts.Where(change => Exists(change.Found)))
            {
                var (before, expiresAt) = tables.Receipts[found.Id];
                tables.Receipts[found.Id] = (before with { BodyHash = next.BodyHash, Reply = next.Reply }, expiresAt);
            }
        }

        return Task.CompletedTask;
    }

    private static IAsyncEnumerable<IReadOnlyList<T>> AsChunk<T>(IEnumerable<T> rows)
        => new IReadOnlyList<T>[] { [.. rows] }.ToAsyncEnumerable();

    private bool Exists(FoundReceipt found)
        => tables.Receipts.TryGetValue(found.Id, out var kept) && kept.ExpiresAt.UtcTicks == found.ExpiresAt;
}
