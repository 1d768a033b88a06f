using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Actors.Upgrades;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Scans events and receipts along the indexes that they have anyway, in the order in which they were written.</summary>
internal sealed class PostgresEraser(GuardedSource source) : IDatabaseEraser
{
    private const string Micros = "(extract(epoch from expires_at) * 1000000)::bigint";

    // No receipt lasts until 2,000 years after 1970.
    private const long EndOfTime = 2000L * 365 * TimeSpan.MicrosecondsPerDay;

    private static readonly string LastOfChunk = $"offset {IDatabaseEraser.ChunkRows} limit 1";

    private static readonly string EventsEnd =
        $"select txid, position from actors.event where (txid, position) > ($1, $2) order by txid, position {LastOfChunk}";

    private static readonly string ReceiptsEnd =
        $"select {Micros} from actors.receipt where expires_at > {Instant(1)} order by expires_at {LastOfChunk}";

    // A set is a JSON object in a subquery: it is parsed once, and searched by bisection. The plans of this pool have no hash joins.
    private static readonly string Receipts =
        $"""
        select id, marks, expires from (
            select id, {Micros} as expires, case
                when starts_with(reply, '{ReceiptMarks.Start}')
                    then substr(reply, {ReceiptMarks.Start.Length + 1}, {2 * ReceiptMarks.Length})
                when starts_with(reply, '{SecretCipher.Prefix}') then replace(body_hash::text, '-', '') end as marks
            from actors.receipt where expires_at > {Instant(1)} and expires_at <= {Instant(2)} offset 0) r
        where jsonb_exists_any((select $3::jsonb), array[left(marks, {ReceiptMarks.Length}), right(marks, {ReceiptMarks.Length})])
        """;

    public async IAsyncEnumerable<IReadOnlyList<FoundEvent>> FindEventsAsync(
        IReadOnlyCollection<string> records, string type, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        const string sql =
            """
            select txid, position, kind, key, version, type, case when type = $6 then data else '' end from actors.event
            where (txid, position) > ($1, $2) and (txid, position) <= ($3, $4)
                and (type = $6 or jsonb_exists((select $5::jsonb), kind || '/' || key))
            order by txid, position
            """;
        var (names, last) = (SetOf(records), new FeedPosition(long.MaxValue, long.MaxValue, Mark: 0));
        for (var after = default(FeedPosition); after != last;)
        {
            var ends = await source.ReadAsync(Sql.Command(EventsEnd, Parameters(after)), PositionOf, cancellationToken)
                .ConfigureAwait(false);
            var end = ends.DefaultIfEmpty(last).First();
            var command = Sql.Command(sql, [.. Parameters(after), .. Parameters(end), Sql.Text(names), Sql.Text(type)]);
            yield return await source.ReadAsync(command, EventOf, cancellationToken).ConfigureAwait(false);
            after = end;
        }
    }

    public async Task ReplaceEventsAsync(IReadOnlyList<FoundEvent> events, CancellationToken cancellationToken)
    {
        // Asked after the events were found, because another silo can add the column at any time.
        var exists = await source.ReadAsync(Sql.Command(MetadataColumn.Exists), row => row.GetBoolean(0), cancellationToken)
            .ConfigureAwait(false);
        var replace = Sql.Command(
            $"""
            update actors.event e set type = i.type, data = i.data, by = ''{(exists[0] ? ", metadata = null" : "")}
            from unnest($1, $2, $3, $4) as i (txid, position, type, data)
            where e.txid = any (array[i.txid::text::xid8]) and e.position = i.position
            """,
            Sql.Longs([.. events.Select(found => found.Position.Transaction)]),
            Sql.Longs([.. events.Select(found => found.Position.Row)]),
            Sql.Texts([.. events.Select(found => found.Type)]),
            Sql.Texts([.. events.Select(found => found.Data)]));
        await source.WriteAsync(cancellationToken, replace).ConfigureAwait(false);
    }

    public async IAsyncEnumerable<IReadOnlyList<FoundReceipt>> FindReceiptsAsync(
        IReadOnlyCollection<string> marks, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var wanted = SetOf(marks);
        for (var after = 0L; after != EndOfTime;)
        {
            var ends = await source.ReadAsync(Sql.Command(ReceiptsEnd, Sql.Long(after)), row => row.GetInt64(0), cancellationToken)
                .ConfigureAwait(false);
            var end = ends.DefaultIfEmpty(EndOfTime).First();
            var command = Sql.Command(Receipts, Sql.Long(after), Sql.Long(end), Sql.Text(wanted));
            yield return await source.ReadAsync(command, ReceiptOf, cancellationToken).ConfigureAwait(false);
            after = end;
        }
    }

    public async Task<Dictionary<Guid, string>> ReadRepliesAsync(IReadOnlyList<FoundReceipt> receipts, CancellationToken cancellationToken)
    {
        var command = Sql.Command(
            "select id, reply from actors.receipt where id = any ($1)", Sql.Ids([.. receipts.Select(found => found.Id)]));
        return (await source.ReadAsync(command, row => (row.GetGuid(0), row.GetString(1)), cancellationToken).ConfigureAwait(false))
            .ToDictionary();
    }

    public Task CompactAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task ReplaceReceiptsAsync(IReadOnlyList<(FoundReceipt Found, StoredReceipt Next)> receipts, CancellationToken cancellationToken)
        => source.WriteAsync(
            cancellationToken,
            Sql.Command(
                $"""
                update actors.receipt r set body_hash = i.hash, reply = i.reply from unnest($1, $2, $3, $4) as i (id, expires, hash, reply)
                where r.id = any (array[i.id]) and {Micros} = i.expires
                """,
                Sql.Ids([.. receipts.Select(change => change.Found.Id)]),
                Sql.Longs([.. receipts.Select(change => change.Found.ExpiresAt)]),
                Sql.Ids([.. receipts.Select(change => change.Next.BodyHash)]),
                Sql.Texts([.. receipts.Select(change => change.Next.Reply)])));

    // Not a multiplication, which would round to floating point.
    private static string Instant(int parameter) => $"timestamptz 'epoch' + (${parameter}::text || ' microseconds')::interval";

    private static string SetOf(IEnumerable<string> names)
        => new JsonObject(names.Distinct().Select(name => KeyValuePair.Create<string, JsonNode?>(name, null))).ToJsonString();

    private static NpgsqlParameter[] Parameters(FeedPosition position) => [Sql.Transaction(position.Transaction), Sql.Long(position.Row)];

    private static FeedPosition PositionOf(NpgsqlDataReader row) => new((long)row.GetFieldValue<ulong>(0), row.GetInt64(1), Mark: 0);

    private static FoundEvent EventOf(NpgsqlDataReader row)
        => new(PositionOf(row), RecordKey.Create(row.GetString(2), row.GetString(3)), row.GetInt64(4), row.GetString(5), row.GetString(6));

    private static FoundReceipt ReceiptOf(NpgsqlDataReader row) => new(row.GetGuid(0), row.GetString(1), row.GetInt64(2));
}
