namespace Actors.EntityFrameworkCore;

/// <summary>Copies of the messages that were committed to a database in memory, which the relay cannot read by itself.</summary>
internal sealed class MemoryRows : IMessageRows
{
    private readonly List<OutboxMessage> _rows = [];
    private long _sequence;

    public Task<List<T>> ReadAsync<T>(Func<IQueryable<OutboxMessage>, IQueryable<T>> query, CancellationToken cancellationToken)
        => Task.FromResult(query(CopyAll().AsQueryable()).ToList());

    public Task<int> UpdateAsync(
        Func<IQueryable<OutboxMessage>, IQueryable<OutboxMessage>> which, MessageChange change, CancellationToken cancellationToken)
    {
        lock (_rows)
        {
            var found = which(_rows.AsQueryable()).ToList();
            foreach (var row in found) Apply(change, row);
            return Task.FromResult(found.Count);
        }
    }

    public Task<int> DeleteAsync(Func<IQueryable<OutboxMessage>, IQueryable<OutboxMessage>> which, CancellationToken cancellationToken)
    {
        lock (_rows) return Task.FromResult(_rows.RemoveAll(which(_rows.AsQueryable()).ToHashSet().Contains));
    }

    public Task<bool> HasDueAsync(DueRange due, CancellationToken cancellationToken)
        => Task.FromResult(CopyAll().Exists(row => row.DueAt != OutboxMessage.Never && due.Contains(row.DueAt)));

    public Task<OutboxCensus> CountAsync(CancellationToken cancellationToken)
    {
        var rows = CopyAll();
        var failed = rows.Count(row => row.ErrorCode is not null);
        var oldest = rows.Min(row => (long?)row.Since);
        return Task.FromResult(new OutboxCensus(rows.Count, failed, oldest, rows.Min(row => (long?)row.DueAt)));
    }

    internal void Add(IEnumerable<OutboxMessage> messages)
    {
        lock (_rows)
        {
            foreach (var message in messages)
            {
                var row = message.Copy();
                row.Sequence = ++_sequence;
                _rows.Add(row);
            }
        }
    }

    private static void Apply(MessageChange change, OutboxMessage row)
    {
        if (change.DueAt is { } dueAt) row.DueAt = dueAt;
        if (change.RetryAt is { } retryAt) row.RetryAt = retryAt;
        if (change.Renewed is { } renewed) (row.Id, row.Body) = renewed;
        if (change.Failed is { } failed)
        {
            row.Attempts++;
            row.ErrorCode = failed.Failure.Code;
            row.ErrorDetail = failed.Failure.Detail;
            row.RetryAt = failed.RetryAt;
        }

        if (change.RetriedSince is { } since)
        {
            row.Since = since;
            row.RetryAt = null;
        }
    }

    private List<OutboxMessage> CopyAll()
    {
        lock (_rows) return _rows.ConvertAll(row => row.Copy());
    }
}
