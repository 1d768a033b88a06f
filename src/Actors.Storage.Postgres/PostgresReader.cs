using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Reads single records.</summary>
internal static class PostgresReader
{
    private const string OneRecord =
        """
        case when r.kind is null then (select f.floor from actors.slot_floor f where f.kind = $2 and f.slot = $4) end, now(),
            r.version, r.state, r.status, r.due_at, r.tags, r.updated_at
        from (values (1)) as one left join actors.record r on r.kind = $2 and r.key = $3
        """;

    private const string ManyRecords =
        """
        select i.ord, f.floor, now(), r.version, r.state, r.status, r.due_at, r.tags, r.updated_at
        from unnest($1, $2, $3) with ordinality as i (kind, key, slot, ord)
        left join lateral (select * from actors.record r where r.kind = i.kind and r.key = i.key limit 1) r on true
        left join lateral (select * from actors.slot_floor f where r.kind is null and f.kind = i.kind and f.slot = i.slot limit 1) f on true
        """;

    private const string OneVersion = "now(), coalesce((select r.version from actors.record r where r.kind = $2 and r.key = $3), 0)";

    private const string ManyVersions =
        """
        now(), array (
            select coalesce((select r.version from actors.record r where r.kind = i.kind and r.key = i.key), 0)
            from unnest($2, $3) with ordinality as i (kind, key, ord) order by i.ord)
        """;

    internal static Task<RecordSnapshot[]> ReadAsync(
        GuardedSource source, IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
    {
        // For one key, the server spends more on setting up a statement than on running it.
        if (keys is [var only])
        {
            return source.ReadRowAsync<RecordSnapshot[]>(
                OneRecord,
                () => [Sql.Text(only.Kind), Sql.Text(only.Key), Sql.Short(only.Slot)],
                (row, layout) => [Snapshot(row, only, layout)],
                cancellationToken);
        }

        return source.QueryAsync(_ => [Command()], ReadAsync, cancellationToken);

        NpgsqlBatchCommand Command() => Sql.Command(ManyRecords, Kinds(keys), Keys(keys), Sql.Shorts([.. keys.Select(key => key.Slot)]));

        async Task<RecordSnapshot[]> ReadAsync(NpgsqlDataReader reader, DatabaseLayout? layout)
        {
            var snapshots = new RecordSnapshot[keys.Count];
            while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
            {
                var place = (int)reader.GetInt64(0) - 1;
                snapshots[place] = Snapshot(reader, keys[place], layout);
            }

            return snapshots;
        }
    }

    internal static Task<IReadOnlyList<VersionSnapshot>> ReadVersionsAsync(
        GuardedSource source, IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
    {
        return keys is [var only]
            ? source.ReadRowAsync(OneVersion, () => [Sql.Text(only.Kind), Sql.Text(only.Key)], Read, cancellationToken)
            : source.ReadRowAsync(ManyVersions, () => [Kinds(keys), Keys(keys)], Read, cancellationToken);

        IReadOnlyList<VersionSnapshot> Read(NpgsqlDataReader row, DatabaseLayout? layout)
        {
            var now = row.GetFieldValue<DateTimeOffset>(1);
            var versions = keys.Count == 1 ? [row.GetInt64(2)] : row.GetFieldValue<long[]>(2);
            var snapshots = new VersionSnapshot[keys.Count];
            for (var i = 0; i < snapshots.Length; i++)
            {
                snapshots[i] = layout?.Holds(keys[i]) is false ? VersionSnapshot.Moved : new VersionSnapshot(versions[i], now);
            }

            return snapshots;
        }
    }

    internal static Task<ReceiptSnapshot> ReadReceiptsAsync(
        GuardedSource source, RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken)
    {
        var requests = requestIds.Distinct().ToDictionary(requestId => ReceiptId.Of(key, requestId));
        return source.QueryAsync(Compose, ReadAsync, cancellationToken);

        NpgsqlBatchCommand[] Compose(DatabaseLayout? layout)
            => layout?.Holds(key) is false ? throw new LayoutChangedException() : [Query()];

        NpgsqlBatchCommand Query() => Sql.Command(
            $"""
            select x.body_hash, x.reply, r.version, x.id from (values (1)) as one
            left join actors.receipt x on x.id = any ($1) and {Attachments.IsLive}
            left join actors.record r on r.kind = $2 and r.key = $3
            """,
            Sql.Ids([.. requests.Keys]), Sql.Text(key.Kind), Sql.Text(key.Key));

        async Task<ReceiptSnapshot> ReadAsync(NpgsqlDataReader reader, DatabaseLayout? layout)
        {
            List<StoredReceipt> receipts = [];
            var version = 0L;
            while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
            {
                version = reader.IsDBNull(2) ? 0 : reader.GetInt64(2);
                if (reader.IsDBNull(0)) continue;
                receipts.Add(new StoredReceipt(requests[reader.GetGuid(3)], reader.GetGuid(0), reader.GetString(1)));
            }

            return new ReceiptSnapshot(receipts, version);
        }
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

    /// <summary>Reads the floor in column 1, the clock in column 2, and then the record.</summary>
    private static RecordSnapshot Snapshot(NpgsqlDataReader row, RecordKey key, DatabaseLayout? layout)
    {
        if (layout?.Holds(key) is false) return new RecordSnapshot { Floor = -1 };
        var now = row.GetFieldValue<DateTimeOffset>(2);
        if (!row.IsDBNull(3)) return new RecordSnapshot(Record(row, 3, key), 0, now);
        return new RecordSnapshot(null, row.IsDBNull(1) ? 0 : row.GetInt64(1), now);
    }

    private static NpgsqlParameter Kinds(IReadOnlyList<RecordKey> keys) => Sql.Texts([.. keys.Select(key => key.Kind)]);

    private static NpgsqlParameter Keys(IReadOnlyList<RecordKey> keys) => Sql.Texts([.. keys.Select(key => key.Key)]);
}
