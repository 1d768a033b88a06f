using System.Collections.Immutable;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Tests.Sagas.Histories;

/// <summary>The rows of a history. A commit stays in progress until the history ends it.</summary>
internal sealed class HistoryStore(HistoryLoop loop, Transcript transcript)
{
    private readonly Queue<(RecordWrite Write, TaskCompletionSource<WriteResult> Result)> _commits = [];
    private readonly Dictionary<RecordKey, StoredRecord> _written = [];

    internal Content Now { get; private set; } = new([], []);

    internal long Epoch { get; private set; }

    internal int CommitCount { get; private set; }

    internal IEnumerable<StoredRecord> Rows => Now.Rows.Values.OrderBy(row => row.Key.Key, StringComparer.Ordinal);

    internal Task<WriteResult> CommitAsync(RecordWrite write)
    {
        var result = new TaskCompletionSource<WriteResult>();
        _commits.Enqueue((write, result));
        return result.Task;
    }

    internal Task<RecordSnapshot> ReadAsync(RecordKey key)
        => Task.FromResult(new RecordSnapshot(Now.Rows.GetValueOrDefault(key), Floor: 0, loop.GetUtcNow()));

    internal Task<ReceiptSnapshot> ReadReceiptsAsync(RecordKey key, IReadOnlyList<string> requestIds)
    {
        var found = requestIds.Select(id => Now.Receipts.GetValueOrDefault((key, id))).OfType<StoredReceipt>();
        return Task.FromResult(new ReceiptSnapshot([.. found], VersionOf(key)));
    }

    internal SagaState Read(RecordKey key) => SagaState.Type.Read(Now.Rows[key]);

    /// <summary>Carries out the oldest commit. Returns false if none is in progress.</summary>
    internal bool CommitOne()
    {
        if (!_commits.TryDequeue(out var commit)) return false;
        commit.Result.SetResult(Apply(commit.Write));
        return true;
    }

    /// <summary>Refuses the oldest commit. Its activation lives on, and forgets all decisions that are not durable.</summary>
    internal void OverloadOne()
    {
        if (_commits.TryDequeue(out var commit)) commit.Result.SetException(new StoreOverloadedException("The store is busy."));
    }

    internal void DropCommits() => _commits.Clear();

    internal void Restore(Content backup) => (Now, Epoch) = (backup, Epochs.At(loop.GetUtcNow()));

    /// <summary>Adds the rows that have changed since the last call to the transcript.</summary>
    internal void NoteRows()
    {
        foreach (var row in Rows.Where(row => !ReferenceEquals(row, _written.GetValueOrDefault(row.Key))))
        {
            var isSame = _written.TryGetValue(row.Key, out var before) && (before.State, before.DueAt) == (row.State, row.DueAt);
            if (!isSame) transcript.AddRow(row.Key.Key, row.State, row.DueAt);
            _written[row.Key] = row;
        }
    }

    private long VersionOf(RecordKey key) => Now.Rows.GetValueOrDefault(key)?.Version ?? 0;

    private WriteResult Apply(RecordWrite write)
    {
        var key = write.Key;
        if (write.ExpectedVersion != VersionOf(key) || write.IsOutdatedIn(Epoch)) return WriteResult.Conflict;
        if (write.Receipts.Any(receipt => Now.Receipts.ContainsKey((key, receipt.RequestId)))) return WriteResult.ReceiptExists;

        var row = new StoredRecord
        {
            Key = key,
            Version = write.NewVersion,
            State = write.State,
            Status = write.Status,
            Tags = write.Tags,
            DueAt = write.Due.Changes ? loop.GetUtcNow() + write.Due.After : Now.Rows.GetValueOrDefault(key)?.DueAt,
            UpdatedAt = loop.GetUtcNow(),
        };
        var receipts = write.Receipts.Aggregate(
            Now.Receipts, (all, one) => all.Add((key, one.RequestId), new StoredReceipt(one.RequestId, one.BodyHash, one.Reply)));
        Now = new Content(Now.Rows.SetItem(key, row), receipts);
        CommitCount++;
        foreach (var one in write.Events) transcript.Add(Transcript.Event, $"{key.Key} {one.Type} {one.Data.TrimEnd()}");
        return WriteResult.Committed;
    }

    internal sealed record Content(
        ImmutableDictionary<RecordKey, StoredRecord> Rows, ImmutableDictionary<(RecordKey, string), StoredReceipt> Receipts);

    /// <summary>Gives the records the history's rows and epoch.</summary>
    internal sealed class Records(HistoryStore store, RecordStore unused) : StoreRecords(unused)
    {
        internal override long EpochOf(RecordKey key) => store.Epoch;

        internal override Task<WriteResult> CommitAsync(RecordWrite write) => store.CommitAsync(write);

        internal override Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken) => store.ReadAsync(key);

        internal override async Task<VersionSnapshot> ReadVersionAsync(RecordKey key, CancellationToken cancellationToken)
            => VersionSnapshot.Of(await store.ReadAsync(key));

        internal override Task<ReceiptSnapshot> ReadReceiptsAsync(
            RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken)
            => store.ReadReceiptsAsync(key, requestIds);
    }
}
