namespace Actors.Storage.Sqlite;

/// <summary>Commits writes: one transaction and one flush per batch, in which each write is checked separately.</summary>
internal static class SqliteWriter
{
    private const int PurgeChunk = 1000;

    internal static IReadOnlyList<WriteResult> Commit(
        SqliteSession session, IReadOnlyList<RecordWrite> writes, long epoch, DateTimeOffset now)
        => session.Transaction(() =>
        {
            var results = new WriteResult[writes.Count];
            for (var i = 0; i < results.Length; i++)
            {
                results[i] = writes[i].IsOutdatedIn(epoch) ? WriteResult.Conflict : Commit(session, writes[i], now);
            }

            return results;
        });

    /// <summary>Removes expired receipts in one small transaction. Returns whether there may be more.</summary>
    internal static bool PurgeReceipts(SqliteSession session, DateTimeOffset now) => session.Transaction(() => session.Execute(
        "delete from receipt where id in (select id from receipt where expires_at <= $1 limit $2)", SqliteValues.Micros(now), PurgeChunk)) == PurgeChunk;

    /// <summary>Removes the oldest events in one small transaction. Returns whether there may be more.</summary>
    internal static bool PurgeEvents(SqliteSession session, DateTimeOffset before) => session.Transaction(() =>
    {
        var floor = SqliteReader.Position(
            session, "select position, id from (select position, id, at from event order by position limit $1) where at < $2 order by position desc limit 1",
            PurgeChunk, SqliteValues.Micros(before));
        if (floor is not { } last) return false;
        // The clock may have been set back in between. Everything up to the last old row is removed, so that no event is below the
        // floor.
        var deleted = session.Execute("delete from event where position <= $1", last.Row);
        SqliteSchema.SetMeta(session, "feed_floor", last.ToString());
        return deleted == PurgeChunk;
    });

    private static WriteResult Commit(SqliteSession session, RecordWrite write, DateTimeOffset now)
    {
        foreach (var receipt in write.Receipts)
        {
            if (SqliteReader.Receipt(session, write.Key, receipt.RequestId, now) is not null) return WriteResult.ReceiptExists;
        }

        var written = write.Action switch
        {
            WriteAction.Insert => Insert(session, write, now),
            WriteAction.Update => Update(session, write, now),
            WriteAction.Delete => Delete(session, write),
            _ => throw new ArgumentOutOfRangeException(nameof(write), write.Action, "Unknown action."),
        };
        if (!written) return WriteResult.Conflict;
        Attach(session, write, now);
        return WriteResult.Committed;
    }

    private static bool Insert(SqliteSession session, RecordWrite write, DateTimeOffset now)
    {
        if (SqliteReader.Floor(session, write.Key) > write.ExpectedVersion) return false;
        return session.Execute(
            """
            insert into record (kind, key, slot, version, state, status, tags, due_at, updated_at, start, ready_at, lane)
            values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12) on conflict do nothing
            """,
            write.Key.Kind, write.Key.Key, write.Key.Slot, write.NewVersion, write.State, write.Status, SqliteValues.Tags(write.Tags),
            Due(write, now), SqliteValues.Micros(now), write.Start, ReadyAt(write), write.Place?.Lane) == 1;
    }

    private static bool Update(SqliteSession session, RecordWrite write, DateTimeOffset now)
    {
        var micros = SqliteValues.Micros(now);
        if (write.KeepsFacets && !write.Due.Changes) return session.UpdateState(write, micros);
        var tags = SqliteValues.Tags(write.Tags);
        // SQLite rewrites the index of every assigned column, changed or not. So most writes are tried without them first.
        if (!write.Due.Changes && session.Execute(
            """
            update record set version = $1, state = $2, updated_at = $3
            where kind = $4 and key = $5 and version = $6 and status = $7 and tags = $8 and ready_at is $9 and lane is $10
            """,
            write.NewVersion, write.State, micros, write.Key.Kind, write.Key.Key, write.ExpectedVersion, write.Status, tags,
            ReadyAt(write), write.Place?.Lane) == 1)
        {
            return true;
        }

        const string update =
            """
            update record set version = $1, state = $2, updated_at = $3, status = $7, tags = $8,
                due_at = case $9 when 1 then $10 else due_at end, start = case $11 when 0 then start else $11 end,
                ready_at = case $12 when 1 then ready_at else $13 end, lane = case $12 when 1 then lane else $14 end
            where kind = $4 and key = $5 and version = $6
            """;
        return session.Execute(
            update,
            write.NewVersion, write.State, micros, write.Key.Kind, write.Key.Key, write.ExpectedVersion, write.Status, tags,
            write.Due.Changes ? 1 : 0, Due(write, now), write.Start, write.KeepsPlace ? 1 : 0, ReadyAt(write), write.Place?.Lane) == 1;
    }

    private static bool Delete(SqliteSession session, RecordWrite write)
    {
        if (session.Execute("delete from record where kind = $1 and key = $2 and version = $3", write.Key.Kind, write.Key.Key, write.ExpectedVersion) == 0) return false;
        session.Execute(
            "insert into slot_floor values ($1, $2, $3) on conflict (kind, slot) do update set floor = max(floor, excluded.floor)",
            write.Key.Kind, write.Key.Slot, write.NewVersion);
        return true;
    }

    private static void Attach(SqliteSession session, RecordWrite write, DateTimeOffset now)
    {
        foreach (var item in write.Events)
        {
            session.Execute(
                "insert into event (id, kind, key, version, type, data, at, by, metadata) values ($1, $2, $3, $4, $5, $6, $7, $8, $9)",
                SqliteValues.Bytes(item.Id ?? Guid.NewGuid()),
                write.Key.Kind, write.Key.Key, write.NewVersion, item.Type, item.Data, SqliteValues.Micros(now), item.By, item.Metadata);
        }

        foreach (var receipt in write.Receipts)
        {
            // Only expired receipts are replaced here: a valid one has already refused the write.
            session.Execute(
                "insert or replace into receipt (id, body_hash, reply, expires_at) values ($1, $2, $3, $4)",
                SqliteValues.ReceiptBytes(write.Key, receipt.RequestId), SqliteValues.Bytes(receipt.BodyHash), receipt.Reply, SqliteValues.Micros(now + receipt.Retention));
        }
    }

    private static long? ReadyAt(RecordWrite write) => write.ReadyAt is { } time ? SqliteValues.Micros(time) : null;

    private static long? Due(RecordWrite write, DateTimeOffset now) => write.Due.After is { } after ? SqliteValues.Micros(now + after) : null;
}
