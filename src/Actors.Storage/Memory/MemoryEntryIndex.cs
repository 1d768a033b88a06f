using Actors.Storage.Queries;

namespace Actors.Storage.Memory;

/// <summary>Finds entries by looking at all records. So it needs no marks: it sees which rows lack their entry.</summary>
internal sealed class MemoryEntryIndex(MemoryTables tables, Lock gate, TimeProvider clock) : IEntryIndex
{
    private readonly Dictionary<string, string> _registrations = [];

    public Task<IReadOnlyList<IndexRegistration>> ListRegistrationsAsync(CancellationToken cancellationToken)
    {
        lock (gate) return Task.FromResult<IReadOnlyList<IndexRegistration>>([.. _registrations.Values.Select(IndexRegistration.Parse)]);
    }

    public Task<bool> TryRegisterAsync(IndexRegistration registration, CancellationToken cancellationToken)
    {
        lock (gate) _registrations.TryAdd(registration.Key, registration.ToText());
        return Task.FromResult(true);
    }

    public Task<bool> TryReplaceAsync(IndexRegistration read, IndexRegistration? next, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            if (_registrations.GetValueOrDefault(read.Key) != read.Stored) return Task.FromResult(false);
            if (next is null) _registrations.Remove(read.Key);
            else _registrations[read.Key] = next.ToText();
            return Task.FromResult(true);
        }
    }

    public Task MarkAsync(IndexRegistration registration, RecordKey key, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<bool> DeleteMarksAsync(IndexRegistration registration, CancellationToken cancellationToken) => Task.FromResult(false);

    public Task<EntrySnapshot> ReadAsync(EntryQuery query, CancellationToken cancellationToken)
    {
        List<StoredRecord> rows;
        string? registration;
        lock (gate)
        {
            var all = new RecordQuery { Kind = query.Kind, KeyPrefix = query.KeyPrefix, Status = EntryTags.Status, Viewer = query.Viewer };
            rows = [.. tables.Matching(all)];
            registration = _registrations.GetValueOrDefault(IndexRegistration.KeyOf(query.Kind, query.Index));
        }

        var unreadable = EntryTags.Unreadable(query.Index);
        var unreadableKeys = rows.Where(row => row.Tags.Contains(unreadable)).Select(row => row.Key).Order(Utf8KeyOrder.Instance);
        return Task.FromResult(new EntrySnapshot(
            registration is null ? null : IndexRegistration.Parse(registration),
            clock.GetUtcNow(),
            RecordPage.Take(rows.Where(query.Matches).Order(query.Order).Take(query.Limit), query.PageSize),
            RecordPage.Take(rows.Where(row => EntryTags.Find(row.Tags, query.Index) is null), query.MarkedSize),
            [.. unreadableKeys.Take(EntryQuery.UnreadableMax).Select(key => key.Key)],
            query.Counts ? rows.Count(query.Matches) : 0));
    }
}
