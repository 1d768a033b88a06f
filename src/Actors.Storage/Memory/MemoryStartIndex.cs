namespace Actors.Storage.Memory;

/// <summary>Finds sagas by their start, by looking at all that the query may see.</summary>
internal sealed class MemoryStartIndex(MemoryTables tables, Lock gate) : IStartIndex
{
    public Task<RecordPage> ListAsync(StartQuery query, CancellationToken cancellationToken)
    {
        lock (gate) return Task.FromResult(RecordPage.Take(Matching(query).Order<StoredRecord>(query.Order), query.Records));
    }

    public Task<long> CountAsync(StartQuery query, CancellationToken cancellationToken)
    {
        lock (gate) return Task.FromResult(Matching(query).Take(query.Records.CountMax ?? int.MaxValue).LongCount());
    }

    public Task SetAsync(IReadOnlyList<StoredRecord> records, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            foreach (var record in records) tables.SetStart(record);
        }

        return Task.CompletedTask;
    }

    private IEnumerable<StoredRecord> Matching(StartQuery query) => tables.WithStarts(query.Records).Where(query.Matches);
}
