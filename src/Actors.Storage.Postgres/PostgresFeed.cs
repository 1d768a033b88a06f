using System.Diagnostics;
using Actors.Upgrades;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Reads events in commit order. See <see cref="FeedOrder"/>.</summary>
internal sealed class PostgresFeed(GuardedSource source, ServerGuard guard, MetadataColumn metadata, TimeSpan halfSentAge)
{
    /// <summary>What <see cref="Event(NpgsqlDataReader)"/> reads. The metadata must follow.</summary>
    internal const string EventColumns = "txid, position, id, kind, key, version, type, data, at, by";

    private const int PurgeChunk = 1000;
    private const string Floor = "select value from actors.meta where key = 'feed_floor'";

    private readonly Lock _gate = new();
    private (string Limit, long Since) _held;
    private long _looked;

    internal async Task<FeedPage> ReadAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
    {
        var ofRow = metadata.Value;
        var bytes = $"octet_length(data) + coalesce(octet_length({ofRow}), 0)";
        var page = await source.QueryAsync(
            ReadAsync, cancellationToken,
            FeedOrder.Settle(),
            Sql.Command(
                $"""
                select {EventColumns}, metadata, through >= {FeedPage.DataLengthMax} as is_cut
                from (
                    select {EventColumns}, {ofRow} as metadata, {bytes} as bytes,
                        sum({bytes}) over (order by txid, position rows unbounded preceding) as through
                    from actors.event e
                    where (txid, position) > ($1, $2) and {FeedOrder.Settled} order by txid, position limit $3) page
                where through - bytes < {FeedPage.DataLengthMax} order by txid, position
                """,
                Sql.Transaction(after.Transaction), Sql.Long(after.Row), Sql.Long(limit)),
            // Read after the events, so that events that are purged in between are reported as deleted and not skipped.
            Sql.Command(Floor),
            Sql.Command("select txid, position, id from actors.event where txid = $1 and position = $2", Sql.Transaction(after.Transaction), Sql.Long(after.Row))).ConfigureAwait(false);
        if (page.Held > halfSentAge) await EndHalfSentAsync(cancellationToken).ConfigureAwait(false);
        return page;

        async Task<FeedPage> ReadAsync(NpgsqlDataReader reader)
        {
            await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            var held = HeldFor(reader.GetString(0), reader.GetBoolean(1));
            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            var events = new List<StoredEvent>();
            var next = after;
            var examined = 0;
            var isCut = false;
            while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
            {
                examined++;
                isCut = reader.GetBoolean(11);
                next = Position(reader);
                var key = RecordKey.Create(reader.GetString(3), reader.GetString(4));
                if (filter.Matches(key, reader.GetString(6))) events.Add(Event(reader, next, key));
            }

            var floor = await FloorAsync(reader, cancellationToken).ConfigureAwait(false);
            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            FeedPosition? present = await reader.ReadAsync(cancellationToken).ConfigureAwait(false) ? Position(reader) : null;

            // All positions since a recovery are above its epoch, so nothing new can come before an earlier position.
            if (filter.PassesLostEvents && after.Transaction < guard.Server?.Epoch.Number) present = after;
            if (after.IsGone(floor, present)) return new FeedPage([], after, Gone: true);
            return new FeedPage(events, FeedPosition.Later(next, floor), Gone: false, isCut || examined == limit, held);
        }
    }

    /// <summary>Returns the position before the events that are wanted.</summary>
    internal Task<FeedPosition> StartAsync(FeedStart start, CancellationToken cancellationToken) => source.QueryAsync(
        async reader =>
        {
            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            var last = await reader.ReadAsync(cancellationToken).ConfigureAwait(false) ? Position(reader) : default;
            var floor = await FloorAsync(reader, cancellationToken).ConfigureAwait(false);
            return FeedPosition.Later(last, floor);
        },
        cancellationToken,
        FeedOrder.Settle(),
        Sql.Command(
            $"""
            select txid, position, id from actors.event where {FeedOrder.Settled} and at < to_timestamp($1 / 1000000.0)
            order by txid desc, position desc limit 1
            """,
            Sql.Long((start.Since - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond)),
        Sql.Command(Floor));

    /// <summary>Removes one chunk of old events. Returns whether there may be more.</summary>
    internal Task<bool> PurgeAsync(DateTimeOffset now, TimeSpan retention, CancellationToken cancellationToken)
        => source.UseAsync((connection, _) => PurgeAsync(connection, now, retention, cancellationToken), cancellationToken);

    private static async Task<bool> PurgeAsync(
        NpgsqlConnection connection, DateTimeOffset now, TimeSpan retention, CancellationToken cancellationToken)
    {
        var transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using var ending = transaction.ConfigureAwait(false);
        // Only one node purges at a time, so that the floor only rises.
        var floors = await RunAsync(static reader => FeedPosition.TryParse(reader.GetString(0))!.Value, Sql.Command($"{Floor} for update skip locked")).ConfigureAwait(false);
        if (floors.Count == 0) return false;
        await RunAsync(static _ => true, FeedOrder.Settle()).ConfigureAwait(false);
        var purged = await RunAsync(Position, Sql.Command(
            $"""
            with oldest as materialized (select txid, position, at from actors.event where {FeedOrder.Settled} order by txid, position limit {PurgeChunk})
            delete from actors.event e using oldest o
            where e.txid = o.txid and e.position = o.position and o.at < to_timestamp($1 / 1000000.0) returning e.txid, e.position, e.id
            """,
            Sql.Long((now - DateTimeOffset.UnixEpoch - retention).Ticks / TimeSpan.TicksPerMicrosecond))).ConfigureAwait(false);
        if (purged.Count > 0 && purged.Max() > floors[0])
        {
            await RunAsync(static _ => true, Sql.Command("update actors.meta set value = $1 where key = 'feed_floor'", Sql.Text(purged.Max().ToString()))).ConfigureAwait(false);
        }

        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        return purged.Count == PurgeChunk;

        Task<IReadOnlyList<T>> RunAsync<T>(Func<NpgsqlDataReader, T> read, NpgsqlBatchCommand command)
            => Sql.RunAsync(connection, [command], reader => Sql.RowsAsync(reader, read, cancellationToken), cancellationToken);
    }

    /// <summary>How long the same unfinished commit has limited the feed, as far as it was read.</summary>
    private TimeSpan HeldFor(string limit, bool isHeld)
    {
        lock (_gate)
        {
            if (!isHeld || _held.Limit != limit) _held = (limit, Stopwatch.GetTimestamp());

            // Never zero while it is held: the tail then reads again soon.
            return isHeld ? Stopwatch.GetElapsedTime(_held.Since) + TimeSpan.FromTicks(1) : TimeSpan.Zero;
        }
    }

    private async Task EndHalfSentAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (Stopwatch.GetElapsedTime(_looked) < halfSentAge) return;
            _looked = Stopwatch.GetTimestamp();
        }

        await source.WriteAsync(cancellationToken, HalfSentCommits.End(halfSentAge)).ConfigureAwait(false);
    }

    private static async Task<FeedPosition> FloorAsync(NpgsqlDataReader reader, CancellationToken cancellationToken)
    {
        await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
        await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        return FeedPosition.TryParse(reader.GetString(0))!.Value;
    }

    internal static StoredEvent Event(NpgsqlDataReader reader)
        => Event(reader, Position(reader), RecordKey.Create(reader.GetString(3), reader.GetString(4)));

    private static StoredEvent Event(NpgsqlDataReader reader, FeedPosition position, RecordKey key) => new()
    {
        Position = position,
        Id = reader.GetGuid(2),
        Key = key,
        Version = reader.GetInt64(5),
        Type = reader.GetString(6),
        Data = reader.GetString(7),
        At = reader.GetFieldValue<DateTimeOffset>(8),
        By = reader.GetString(9),
        Metadata = reader.IsDBNull(10) ? null : reader.GetString(10),
    };

    internal static FeedPosition Position(NpgsqlDataReader reader)
        => FeedPosition.Of((long)reader.GetFieldValue<ulong>(0), reader.GetInt64(1), reader.GetGuid(2));
}
