using System.Text.Json;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite;

/// <summary>Searches events on the thread of lists, so that it delays no commit and no read of a record.</summary>
internal sealed class SqliteEventSearch(SqliteThread lister) : IEventSearch
{
    private const string Newest = "select position from event where position > $1 and position <= $2 order by position desc limit 1";

    private const string Find =
        """
        select position, id, at, length(data) from event
        where position > $1 and position <= $2
            and ($3 is null or key = $3)
            and ($4 is null or kind = $4 or instr(kind, $5) = 1)
            and ($6 = '' or instr(key, $6) = 1)
            and ($7 = '[]' or type in (select value from json_each($7)))
        order by position desc limit $8
        """;

    private const string Read = $"select {SqliteReader.EventColumns} from event where position in (select value from json_each($1))";

    public Task<EventChunk> FindAsync(EventQuery query, FeedRange range, int limit, CancellationToken cancellationToken)
        => lister.RunAsync(session => FindIn(session, query, range, limit), cancellationToken);

    public Task<IReadOnlyList<StoredEvent>> ReadAsync(IReadOnlyList<FeedPosition> positions, CancellationToken cancellationToken)
    {
        var rows = JsonSerializer.Serialize(positions.Select(position => position.Row));
        return lister.RunAsync<IReadOnlyList<StoredEvent>>(session => [.. session.Rows(Read, SqliteReader.Event, rows)], cancellationToken);
    }

    private static EventChunk FindIn(SqliteSession session, EventQuery query, FeedRange range, int limit)
    {
        if (session.Scalar(Newest, range.After.Row, range.Through.Row) is not long newest) return new EventChunk([], Rest: null);

        var rest = Math.Max(range.After.Row, newest - IEventSearch.ChunkRows);
        var types = JsonSerializer.Serialize(query.Types);
        var found = session.Rows(Find, PlaceOf, rest, newest, query.Key, query.Kind, $"{query.Kind}/", query.Prefix, types, limit);
        return new EventChunk([.. found], new FeedPosition(0, rest, Mark: 0));
    }

    private static EventPlace PlaceOf(SqliteDataReader row)
        => new(SqliteReader.Position(row), SqliteValues.Instant(row.GetInt64(2)), row.GetInt32(3));
}
