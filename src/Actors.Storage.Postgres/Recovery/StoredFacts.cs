using System.Globalization;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>What a database says about itself, in one snapshot.</summary>
/// <param name="Token">See <see cref="TokenSql"/>.</param>
/// <param name="Meta">The table <c>meta</c>.</param>
/// <param name="Now">The clock of the server.</param>
/// <param name="LastEventAt">The time of the last event, if there is one.</param>
/// <param name="HasEventsAhead">Whether a new event would get a position before a stored one, or before the last that was purged.</param>
internal sealed record StoredFacts(
    string Token, IReadOnlyDictionary<string, string> Meta, DateTimeOffset Now, DateTimeOffset? LastEventAt, bool HasEventsAhead)
{
    /// <summary>Changes with a recovery, a restart, other tables or another server. Its part after '#' changes with the layout.</summary>
    internal const string TokenSql =
        $"""
        concat_ws('/', (select value from actors.meta where key = '{MetaKeys.Epoch}'), {ServerStamp.TablesSql},
            extract(epoch from pg_postmaster_start_time()), pg_is_in_recovery(),
            (select '#' || value from actors.meta where key = '{MetaKeys.LayoutVersion}'))
        """;

    /// <summary>The transaction of the last event's position, also if it was purged.</summary>
    internal const string LastPositionSql =
        """
        greatest((select txid::text::bigint from actors.event order by event.txid desc limit 1),
            (select split_part(value, '.', 1)::bigint from actors.meta where key = 'feed_floor'))
        """;

    private const string Query =
        $"""
        select {TokenSql}, array (select key from actors.meta order by key), array (select value from actors.meta order by key),
            clock_timestamp(), (select at from actors.event order by txid desc, position desc limit 1),
            {LastPositionSql} >= pg_snapshot_xmax(pg_current_snapshot())::text::bigint + {FeedOrder.Offset}
        """;

    internal DatabaseEpoch Epoch => DatabaseEpoch.Parse(Get(MetaKeys.Epoch), Get(MetaKeys.Hold));

    internal ServerStamp? Stamp => Get(MetaKeys.Stamp) is { } text ? ServerStamp.Parse(text) : null;

    internal long EventOffset => long.Parse(Get(MetaKeys.EventOffset) ?? "0", CultureInfo.InvariantCulture);

    internal DatabaseReport Report => new(Epoch, Now, LastEventAt, DatabaseReport.ParseTime(Get(MetaKeys.BackupAt)))
    {
        Obstacle = Get(MetaKeys.Obstacle),
        Meta = Meta,
    };

    internal DatabaseLayout? Layout => Get(MetaKeys.Layout) is { } text ? DatabaseLayout.Parse(text) : null;

    /// <summary>False for a spare, and for a database that was removed from its store.</summary>
    internal bool IsMember => Layout?.Roster.Members.Contains(Meta["id"]) ?? !SlotRange.Parse(Meta["slots"]).IsEmpty;

    internal long LayoutVersion => long.Parse(Get(MetaKeys.LayoutVersion) ?? "0", CultureInfo.InvariantCulture);

    internal string? Get(string key) => Meta.GetValueOrDefault(key);

    internal static NpgsqlBatchCommand Command() => Sql.Command(Query);

    internal static async Task<StoredFacts> ReadAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var command = new NpgsqlCommand(Query, connection);
        await using var disposing = command.ConfigureAwait(false);
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = reader.ConfigureAwait(false);
        return await ReadAsync(reader, cancellationToken).ConfigureAwait(false);
    }

    internal static async Task<StoredFacts> ReadAsync(NpgsqlDataReader reader, CancellationToken cancellationToken)
    {
        await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        return Of(reader);
    }

    private static StoredFacts Of(NpgsqlDataReader row) => new(
        row.GetString(0),
        row.GetFieldValue<string[]>(1).Zip(row.GetFieldValue<string[]>(2)).ToDictionary(),
        row.GetFieldValue<DateTimeOffset>(3),
        row.IsDBNull(4) ? null : row.GetFieldValue<DateTimeOffset>(4),
        row.GetBoolean(5));
}
