namespace Actors.Storage.Memory;

/// <summary>Searches the events of <see cref="MemoryDatabase"/>.</summary>
internal sealed class MemoryEventSearch(MemoryTables tables, Lock gate) : IEventSearch
{
    public Task<EventChunk> FindAsync(EventQuery query, FeedRange range, int limit, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            var newest = Math.Min(range.Through.Row, tables.FeedEnd.Row);
            var rest = Math.Max(range.After.Row, newest - IEventSearch.ChunkRows);
            List<EventPlace> found = [];
            for (var row = newest; row > rest && found.Count < limit; row--)
            {
                if (tables.FindEvent(row) is not { } stored) return Task.FromResult(new EventChunk(found, Rest: null));
                if (query.Matches(stored)) found.Add(new EventPlace(stored.Position, stored.At, stored.Data.Length));
            }

            return Task.FromResult(new EventChunk(found, new FeedPosition(0, rest, Mark: 0)));
        }
    }

    public Task<IReadOnlyList<StoredEvent>> ReadAsync(IReadOnlyList<FeedPosition> positions, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            var events = positions.Select(position => tables.FindEvent(position.Row)).OfType<StoredEvent>();
            return Task.FromResult<IReadOnlyList<StoredEvent>>([.. events]);
        }
    }
}
