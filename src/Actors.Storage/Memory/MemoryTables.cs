namespace Actors.Storage.Memory;

/// <summary>The tables of <see cref="MemoryDatabase"/>, which holds its lock during every call.</summary>
internal sealed class MemoryTables
{
    private readonly Dictionary<RecordKey, StoredRecord> _records = [];
    private readonly Dictionary<RecordKey, long> _starts = [];
    private readonly MemoryTags _tags = new();
    private readonly SortedSet<(DateTimeOffset DueAt, RecordKey Key)> _due = [];
    private readonly Dictionary<(string Kind, short Slot), long> _floors = [];
    private readonly Dictionary<Guid, (StoredReceipt Receipt, DateTimeOffset ExpiresAt)> _receipts = [];

    // The rows of the feed have consecutive numbers, so the first one is the one after the last that was purged.
    private readonly List<StoredEvent> _events = [];
    private FeedPosition _floor;

    internal MemoryQueue Queue { get; } = new();

    internal List<StoredEvent> Events => _events;

    internal Dictionary<Guid, (StoredReceipt Receipt, DateTimeOffset ExpiresAt)> Receipts => _receipts;

    internal FeedPosition FeedEnd => _events is [.., var last] ? last.Position : _floor;

    internal FeedPosition FeedStart(FeedStart start)
    {
        var before = _events.FindLastIndex(item => item.At < start.Since);
        return before < 0 ? _floor : _events[before].Position;
    }

    internal StoredEvent? FindEvent(long row) => _events.ElementAtOrDefault((int)(row - _floor.Row) - 1);

    internal long HighestVersion() => _records.Values.Select(record => record.Version).Concat(_floors.Values).DefaultIfEmpty().Max();

    internal WriteResult Commit(RecordWrite write, long epoch, DateTimeOffset now)
    {
        if (write.IsOutdatedIn(epoch)) return WriteResult.Conflict;
        foreach (var receipt in write.Receipts)
        {
            if (Find(write.Key, receipt.RequestId, now) is not null) return WriteResult.ReceiptExists;
        }

        var record = _records.GetValueOrDefault(write.Key);
        var allowed = write.Action == WriteAction.Insert
            ? record is null && FloorOf(write.Key) <= write.ExpectedVersion
            : record is not null && record.Version == write.ExpectedVersion;
        if (!allowed) return WriteResult.Conflict;
        if (record?.DueAt is { } due) _due.Remove((due, write.Key));
        if (write.Action == WriteAction.Delete)
        {
            _records.Remove(write.Key);
            _starts.Remove(write.Key);
            Queue.Set(write.Key, place: null);
            _floors[(write.Key.Kind, write.Key.Slot)] = Math.Max(FloorOf(write.Key), write.NewVersion);
        }
        else
        {
            Put(write, write.Due.Changes ? now + write.Due.After : record?.DueAt, now);
        }

        _tags.Replace(record, _records.GetValueOrDefault(write.Key));
        Attach(write, now);
        return WriteResult.Committed;
    }

    internal RecordSnapshot Read(RecordKey key, DateTimeOffset now)
        => _records.TryGetValue(key, out var record) ? new RecordSnapshot(record, 0, now) : new RecordSnapshot(null, FloorOf(key), now);

    internal ReceiptSnapshot ReadReceipts(RecordKey key, IReadOnlyList<string> requestIds, DateTimeOffset now)
        => new([.. requestIds.Select(id => Find(key, id, now)).OfType<StoredReceipt>()], _records.GetValueOrDefault(key)?.Version ?? 0);

    internal IEnumerable<DueRecord> Due(SlotRange slots, DateTimeOffset now, TimeSpan ahead) => _due
        .TakeWhile(due => due.DueAt <= now + ahead)
        .Where(due => slots.Contains(due.Key.Slot) && (due.DueAt <= now || StoredKind.Of(due.Key.Kind).WakesEarly))
        .Select(due => new DueRecord(due.Key, due.DueAt) { Status = _records[due.Key].Status, Tags = _records[due.Key].Tags });

    internal IEnumerable<StoredRecord> Matching(RecordQuery query)
        => Candidates(query).Where(record =>
            (query.KindIsPrefix ? record.Key.Kind.StartsWith(query.Kind, StringComparison.Ordinal) : record.Key.Kind == query.Kind)
            && record.Key.Key.StartsWith(query.KeyPrefix, StringComparison.Ordinal)
            && (query.Status is null || record.Status == query.Status)
            && (query.Tag is null || record.Tags.Contains(query.Tag)));

    internal IEnumerable<StoredRecord> WithStarts(RecordQuery query)
        => Candidates(query with { Tag = null }).Select(record => record with { Start = _starts.GetValueOrDefault(record.Key) });

    internal void SetStart(StoredRecord record)
    {
        if (_records.GetValueOrDefault(record.Key)?.Version == record.Version) _starts[record.Key] = record.Start;
    }

    internal FeedPage ReadFeed(FeedPosition after, FeedFilter filter, int limit)
    {
        if (after.IsGone(_floor, FindEvent(after.Row)?.Position)) return new FeedPage([], after, Gone: true);
        var first = Math.Max(0, (int)(after.Row - _floor.Row));
        var read = FeedPage.Take(_events, first, limit);
        var hasMore = read.Count == limit || first + read.Count < _events.Count;
        var next = read.Count > 0 ? read[^1].Position : FeedPosition.Later(after, _floor);
        return new FeedPage([.. read.Where(item => filter.Matches(item.Key, item.Type))], next, Gone: false, hasMore);
    }

    internal void Purge(TimeSpan eventRetention, DateTimeOffset now)
    {
        foreach (var (id, kept) in _receipts)
        {
            if (kept.ExpiresAt <= now) _receipts.Remove(id);
        }

        var old = _events.FindIndex(item => item.At >= now - eventRetention);
        if (old < 0) old = _events.Count;
        if (old == 0) return;
        _floor = _events[old - 1].Position;
        _events.RemoveRange(0, old);
    }

    private IEnumerable<StoredRecord> Candidates(RecordQuery query) => _tags.Find(query)?.Select(key => _records[key]) ?? _records.Values;

    private void Put(RecordWrite write, DateTimeOffset? dueAt, DateTimeOffset now)
    {
        _records[write.Key] = new StoredRecord
        {
            Key = write.Key,
            Version = write.NewVersion,
            State = write.State,
            Status = write.Status,
            Tags = write.Tags,
            DueAt = dueAt,
            UpdatedAt = now,
        };
        if (write.Start != StartQuery.Unknown) _starts[write.Key] = write.Start;
        if (!write.KeepsPlace) Queue.Set(write.Key, write.Place);
        if (dueAt is { } due) _due.Add((due, write.Key));
    }

    private void Attach(RecordWrite write, DateTimeOffset now)
    {
        foreach (var item in write.Events)
        {
            var id = item.Id ?? Guid.NewGuid();
            _events.Add(new StoredEvent
            {
                Position = FeedPosition.Of(0, FeedEnd.Row + 1, id),
                Id = id,
                Key = write.Key,
                Version = write.NewVersion,
                Type = item.Type,
                Data = item.Data,
                By = item.By,
                Metadata = item.Metadata,
                At = now,
            });
        }

        foreach (var receipt in write.Receipts)
        {
            _receipts[ReceiptId.Of(write.Key, receipt.RequestId)] =
                (new StoredReceipt(receipt.RequestId, receipt.BodyHash, receipt.Reply), now + receipt.Retention);
        }
    }

    private StoredReceipt? Find(RecordKey key, string requestId, DateTimeOffset now)
        => _receipts.TryGetValue(ReceiptId.Of(key, requestId), out var kept) && kept.ExpiresAt > now ? kept.Receipt : null;

    private long FloorOf(RecordKey key) => _floors.GetValueOrDefault((key.Kind, key.Slot));
}
