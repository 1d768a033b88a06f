using Actors.Upgrades;
using Npgsql;
using NpgsqlTypes;

namespace Actors.Storage.Postgres;

/// <summary>Searches events on the connections of lists, so that it delays no read of a record.</summary>
internal sealed class PostgresEventSearch(GuardedSource source, MetadataColumn metadata) : IEventSearch
{
    // Any other plan than a walk along the primary key would read the whole range for each chunk.
    private const string Plan = "select set_config('enable_sort', 'off', true), set_config('enable_bitmapscan', 'off', true)";

    // The last row of a full chunk is returned too, because the search continues before it.
    private static readonly string Find =
        $"""
        select txid, position, id, at, bytes, is_match, number = {IEventSearch.ChunkRows} from (
            select txid, position, id, at, octet_length(data) as bytes,
                ($5 = '' or key = $5)
                    and ($6 or kind = $7 or starts_with(kind, $8))
                    and ($9 = '' or starts_with(key, $9))
                    and (cardinality($10) = 0 or type = any ($10)) as is_match,
                row_number() over (order by txid desc, position desc rows unbounded preceding) as number
            from actors.event where (txid, position) > ($1, $2) and (txid, position) <= ($3, $4)
            order by txid desc, position desc limit {IEventSearch.ChunkRows}) chunk
        where is_match or number = {IEventSearch.ChunkRows} order by txid desc, position desc limit $11
        """;

    public Task<EventChunk> FindAsync(EventQuery query, FeedRange range, int limit, CancellationToken cancellationToken)
    {
        var find = Sql.Command(
            Find,
            Sql.Transaction(range.After.Transaction),
            Sql.Long(range.After.Row),
            Sql.Transaction(range.Through.Transaction),
            Sql.Long(range.Through.Row),
            Sql.Text(query.Key ?? ""),
            Sql.Value(query.Kind is null, NpgsqlDbType.Boolean),
            Sql.Text(query.Kind ?? ""),
            Sql.Text($"{query.Kind}/"),
            Sql.Text(query.Prefix),
            Sql.Texts([.. query.Types]),
            Sql.Long(limit));
        return source.QueryAsync(reader => ReadChunkAsync(reader, cancellationToken), cancellationToken, Sql.Command(Plan), find);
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

    private static async Task<EventChunk> ReadChunkAsync(NpgsqlDataReader reader, CancellationToken cancellationToken)
    {
        await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
        List<EventPlace> found = [];
        FeedPosition? rest = null;
        while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            var position = PostgresFeed.Position(reader);
            if (reader.GetBoolean(5)) found.Add(new EventPlace(position, reader.GetFieldValue<DateTimeOffset>(3), reader.GetInt32(4)));
            if (reader.GetBoolean(6)) rest = position.Previous;
        }

        return new EventChunk(found, rest);
    }
}
