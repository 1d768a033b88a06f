using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Reads single records and due times.</summary>
internal static class PostgresReader
{
    internal static Task<RecordSnapshot[]> ReadAsync(
        GuardedSource source, IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
    {
        return source.QueryAsync(_ => [Command()], ReadAsync, cancellationToken);

        NpgsqlBatchCommand Command() => Sql.Command(
            """
            select i.ord, f.floor, now(), r.version, r.state, r.status, r.due_at, r.tags, r.updated_at
            from unnest($1, $2, $3) with ordinality as i (kind, key, slot, ord)
            left join lateral (select * from actors.record r where r.kind = i.kind and r.key = i.key limit 1) r on true
            left join lateral (select * from actors.slot_floor f where r.kind is null and f.kind = i.kind and f.slot = i.slot limit 1) f on true
            """,
            Sql.Texts([.. keys.Select(key => key.Kind)]), Sql.Texts([.. keys.Select(key => key.Key)]),
            Sql.Shorts([.. keys.Select(key => key.Slot)]));

        async Task<RecordSnapshot[]> ReadAsync(NpgsqlDataReader reader, DatabaseLayout? layout)
        {
            var snapshots = new RecordSnapshot[keys.Count];
            while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
            {
                var place = (int)reader.GetInt64(0) - 1;
                var now = reader.GetFieldValue<DateTimeOffset>(2);
                snapshots[place] = reader.IsDBNull(3)
                    ? new RecordSnapshot(null, reader.IsDBNull(1) ? 0 : reader.GetInt64(1), now)
                    : new RecordSnapshot(Record(reader, 3, keys[place]), 0, now);
                if (layout?.Holds(keys[place]) is false) snapshots[place] = new RecordSnapshot { Floor = -1 };
            }

            return snapshots;
        }
    }

    internal static Task<ReceiptSnapshot> ReadReceiptAsync(
        GuardedSource source, RecordKey key, string requestId, CancellationToken cancellationToken)
    {
        return source.QueryAsync(Compose, ReadAsync, cancellationToken);

        NpgsqlBatchCommand[] Compose(DatabaseLayout? layout)
            => layout?.Holds(key) is false ? throw new LayoutChangedException() : [Query()];

        NpgsqlBatchCommand Query() => Sql.Command(
            $"""
            select x.body_hash, x.reply, r.version from (values (1)) as one
            left join actors.receipt x on x.id = any ($1) and {Attachments.IsLive}
            left join actors.record r on r.kind = $2 and r.key = $3
            """,
            Sql.Ids([ReceiptId.Of(key, requestId)]), Sql.Text(key.Kind), Sql.Text(key.Key));

        async Task<ReceiptSnapshot> ReadAsync(NpgsqlDataReader reader, DatabaseLayout? layout)
        {
            await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            var receipt = reader.IsDBNull(0) ? null : new StoredReceipt(requestId, reader.GetGuid(0), reader.GetString(1));
            return new ReceiptSnapshot(receipt, reader.IsDBNull(2) ? 0 : reader.GetInt64(2));
        }
    }

    // Slot by slot, so that only due rows are read. Copies of other databases' rows would stay due, and fill the result.
    internal static Task<IReadOnlyList<DueRecord>> ScanDueAsync(
        GuardedSource source, SlotRange slots, TimeSpan ahead, int limit, CancellationToken cancellationToken)
    {
        return source.QueryAsync(layout => [Command(layout)], (rows, _) => Sql.RowsAsync(rows, Read, cancellationToken), cancellationToken);

        NpgsqlBatchCommand Command(DatabaseLayout? layout)
        {
            var isHeld = layout is null ? "" : $" and substr($4, {OwnedRows.UnitOf("r")} + 1, 1) = '1'";
            var command = Sql.Command(
                $"""
                select d.kind, d.key, d.due_at from unnest($1) as s (slot) cross join lateral (
                    select r.kind, r.key, r.due_at from actors.record r
                    where r.slot = s.slot and r.due_at is not null and r.due_at <= now() + $3 * interval '1 microsecond'{isHeld}
                        and (r.due_at <= now() or starts_with(r.kind, '{StoredKind.Early.Name}'))
                    order by r.due_at limit $2) d
                order by d.due_at limit $2
                """,
                Sql.Shorts([.. Enumerable.Range(slots.First, slots.Last - slots.First + 1).Select(slot => (short)slot)]), Sql.Long(limit),
                Sql.Long(ahead.Ticks / TimeSpan.TicksPerMicrosecond));
            if (layout is not null) command.Parameters.Add(Sql.Text(layout.Held.ToBits()));
            return command;
        }

        static DueRecord Read(NpgsqlDataReader row)
            => new(RecordKey.Create(row.GetString(0), row.GetString(1)), row.GetFieldValue<DateTimeOffset>(2));
    }

    /// <summary>Reads the columns version, state, status, due_at, tags, updated_at, the first at <paramref name="from"/>.</summary>
    internal static StoredRecord Record(NpgsqlDataReader reader, int from, RecordKey key) => new()
    {
        Key = key,
        Version = reader.GetInt64(from),
        State = reader.GetString(from + 1),
        Status = reader.GetString(from + 2),
        DueAt = reader.IsDBNull(from + 3) ? null : reader.GetFieldValue<DateTimeOffset>(from + 3),
        Tags = [.. reader.GetFieldValue<string[]>(from + 4)],
        UpdatedAt = reader.GetFieldValue<DateTimeOffset>(from + 5),
    };
}
