using Actors.Upgrades;
using Npgsql;
using NpgsqlTypes;

namespace Actors.Storage.Postgres;

/// <summary>Searches events on the connections of lists, so that it delays no read of a record.</summary>
internal sealed class PostgresEventSearch(GuardedSource source, MetadataColumn metadata) : IEventSearch
{
    // Any other plan than a walk along the primary key would read the whole range for each chunk.
    private const string Plan = "select set_config('enable_sort', 'off', true), set_config('enable_bitmapscan', 'off', true)";

    private const string InRange = "(txid, position) > ($1, $2) and (txid, position) <= ($3, $4)";

    private const string Find =
        $"""
        select txid, position, id, at, octet_length(data) from actors.event
        where {InRange}
            and ($5 = '' or key = $5)
            and ($6 or kind = $7 or starts_with(kind, $8))
            and ($9 = '' or starts_with(key, $9))
            and (cardinality($10) = 0 or type = any ($10))
        order by txid desc, position desc limit $11
        """;

    // A query of its own, because numbering the rows of the search would make it three times as slow.
    private static readonly string FindRest =
        $"""
        select txid, position from actors.event where {InRange}
        order by txid desc, position desc offset {IEventSearch.ChunkRows} limit 1
        """;

    public async Task<EventChunk> FindAsync(EventQuery query, FeedRange range, int limit, CancellationToken cancellationToken)
    {
        var beyond = await WalkAsync(Sql.Command(FindRest, BoundsOf(range)), BoundOf, cancellationToken).ConfigureAwait(false);
        FeedPosition? rest = beyond is [var next] ? next : null;
        var find = Sql.Command(
            Find,
            [
                .. BoundsOf(range with { After = rest ?? range.After }),
                Sql.Text(query.Key ?? ""),
                Sql.Value(query.Kind is null, NpgsqlDbType.Boolean),
                Sql.Text(query.Kind ?? ""),
                Sql.Text($"{query.Kind}/"),
                Sql.Text(query.Prefix),
                Sql.Texts([.. query.Types]),
                Sql.Long(limit),
            ]);
        return new EventChunk(await WalkAsync(find, PlaceOf, cancellationToken).ConfigureAwait(false), rest);
    }

    public Task<IReadOnlyList<StoredEvent>> ReadAsync(IReadOnlyList<FeedPosition> positions, CancellationToken cancellationToken)
    {
        var read = Sql.Command(
            $"""
            select found.* from unnest($1, $2) as wanted (transaction_number, row_number) cross join lateral (
                select {PostgresFeed.EventColumns}, {metadata.Value} from actors.event e
                where txid = wanted.transaction_number::text::xid8 and position = wanted.row_number limit 1) found
            """,
            Sql.Longs([.. positions.Select(position => position.Transaction)]),
            Sql.Longs([.. positions.Select(position => position.Row)]));
        return source.ReadAsync(read, PostgresFeed.Event, cancellationToken);
    }

    private static NpgsqlParameter[] BoundsOf(FeedRange range) =>
    [
        Sql.Transaction(range.After.Transaction), Sql.Long(range.After.Row),
        Sql.Transaction(range.Through.Transaction), Sql.Long(range.Through.Row),
    ];

    private static FeedPosition BoundOf(NpgsqlDataReader row) => new((long)row.GetFieldValue<ulong>(0), row.GetInt64(1), Mark: 0);

    private static EventPlace PlaceOf(NpgsqlDataReader row)
        => new(PostgresFeed.Position(row), row.GetFieldValue<DateTimeOffset>(3), row.GetInt32(4));

    private Task<IReadOnlyList<T>> WalkAsync<T>(
        NpgsqlBatchCommand query, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        return source.QueryAsync(ReadRowsAsync, cancellationToken, Sql.Command(Plan), query);

        async Task<IReadOnlyList<T>> ReadRowsAsync(NpgsqlDataReader reader)
        {
            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            return await Sql.RowsAsync(reader, read, cancellationToken).ConfigureAwait(false);
        }
    }
}
