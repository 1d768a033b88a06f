using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite;

/// <summary>Reads single records, due times and the feed.</summary>
internal static class SqliteReader
{
    internal const string Columns = "r.kind, r.key, r.version, r.state, r.status, r.due_at, r.tags, r.updated_at";

    internal const string EventColumns = "position, id, kind, key, type, version, data, at, by, metadata";

    internal static IReadOnlyList<RecordSnapshot> Read(SqliteSession session, IReadOnlyList<RecordKey> keys, DateTimeOffset now)
        => session.Snapshot(() =>
        {
            var snapshots = new RecordSnapshot[keys.Count];
            for (var i = 0; i < snapshots.Length; i++) snapshots[i] = Read(session, keys[i], now);
            return snapshots;
        });

    internal static ReceiptSnapshot ReadReceipts(SqliteSession session, RecordKey key, IReadOnlyList<string> requestIds, DateTimeOffset now)
        => session.Snapshot(() => new ReceiptSnapshot(
            [.. requestIds.Select(id => Receipt(session, key, id, now)).OfType<StoredReceipt>()],
            (long?)session.Scalar("select version from record where kind = $1 and key = $2", key.Kind, key.Key) ?? 0));

    internal static StoredReceipt? Receipt(SqliteSession session, RecordKey key, string requestId, DateTimeOffset now)
    {
        using var row = session.Query(
            "select body_hash, reply from receipt where id = $1 and expires_at > $2", SqliteValues.ReceiptBytes(key, requestId), SqliteValues.Micros(now));
        return row.Read() ? new StoredReceipt(requestId, new Guid(row.GetFieldValue<byte[]>(0), bigEndian: true), row.GetString(1)) : null;
    }

    internal static long Floor(SqliteSession session, RecordKey key)
        => (long?)session.Scalar("select floor from slot_floor where kind = $1 and slot = $2", key.Kind, key.Slot) ?? 0;

    internal static IReadOnlyList<DueRecord> ScanDue(SqliteSession session, SlotRange slots, TimeSpan ahead, int limit, DateTimeOffset now)
        => [.. session.Rows(
            """
            select kind, key, due_at, status, tags from record where due_at is not null and due_at <= $1 and slot between $2 and $3
                and (due_at <= $4 or instr(kind, $5) = 1)
            order by due_at limit $6
            """,
            Due,
            SqliteValues.Micros(now + ahead), slots.First, slots.Last, SqliteValues.Micros(now), StoredKind.Early.Name, limit)];

    internal static FeedPosition FeedEnd(SqliteSession session)
        => Position(session, "select position, id from event order by position desc limit 1") ?? Purged(session);

    internal static FeedPosition FeedStart(SqliteSession session, FeedStart start)
    {
        const string sql = "select position, id from event where at < $1 order by position desc limit 1";
        return Position(session, sql, SqliteValues.Micros(start.Since)) ?? Purged(session);
    }

    /// <summary>Runs a query for the columns position and id. Returns the position in its first row, or null if there is none.</summary>
    internal static FeedPosition? Position(SqliteSession session, string sql, params object?[] values)
    {
        using var row = session.Query(sql, values);
        return row.Read() ? Position(row) : null;
    }

    /// <summary>Reads a row that begins with the columns position and id.</summary>
    internal static FeedPosition Position(SqliteDataReader row) => FeedPosition.Of(0, row.GetInt64(0), Id(row, 1));

    /// <summary>Reads <see cref="EventColumns"/>.</summary>
    internal static StoredEvent Event(SqliteDataReader row) => Event(row, Position(row), KeyOf(row));

    internal static FeedPage ReadFeed(SqliteSession session, FeedPosition after, FeedFilter filter, int limit) => session.Snapshot(() =>
    {
        var floor = Purged(session);
        if (after.IsGone(floor, Position(session, "select position, id from event where position = $1", after.Row))) return new FeedPage([], after, Gone: true);
        var events = new List<StoredEvent>();
        var next = FeedPosition.Later(after, floor);
        var (examined, length) = (0, 0);
        using var row = session.Query($"select {EventColumns} from event where position > $1 order by position limit $2", after.Row, limit);
        while (length < FeedPage.DataLengthMax && row.Read())
        {
            examined++;
            next = Position(row);
            var key = KeyOf(row);
            if (!filter.Matches(key, row.GetString(4))) continue;
            events.Add(Event(row, next, key));
            length += events[^1].Length;
        }

        return new FeedPage(events, next, Gone: false, More: examined == limit || length >= FeedPage.DataLengthMax);
    });

    private static StoredEvent Event(SqliteDataReader row, FeedPosition position, RecordKey key) => new()
    {
        Position = position,
        Id = Id(row, 1),
        Key = key,
        Type = row.GetString(4),
        Version = row.GetInt64(5),
        Data = row.GetString(6),
        At = SqliteValues.Instant(row.GetInt64(7)),
        By = row.GetString(8),
        Metadata = row.IsDBNull(9) ? null : row.GetString(9),
    };

    private static DueRecord Due(SqliteDataReader row)
        => new(RecordKey.Create(row.GetString(0), row.GetString(1)), SqliteValues.Instant(row.GetInt64(2)))
        {
            Status = row.GetString(3),
            Tags = SqliteValues.ReadTags(row.GetString(4)),
        };

    private static RecordKey KeyOf(SqliteDataReader row) => RecordKey.Create(row.GetString(2), row.GetString(3));

    private static FeedPosition Purged(SqliteSession session) => FeedPosition.TryParse(SqliteSchema.Meta(session, "feed_floor")!)!.Value;

    private static Guid Id(SqliteDataReader row, int column) => new(row.GetFieldValue<byte[]>(column), bigEndian: true);

    private static RecordSnapshot Read(SqliteSession session, RecordKey key, DateTimeOffset now)
    {
        using var row = session.Query($"select {Columns} from record r where kind = $1 and key = $2", key.Kind, key.Key);
        return row.Read() ? new RecordSnapshot(SqliteValues.Record(row), 0, now) : new RecordSnapshot(null, Floor(session, key), now);
    }
}
