using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Inserts the events and receipts of the writes that succeeded, and of no others. An insert cannot return a write's position in its
/// batch, so the statements find the rows that this transaction has just written.
/// </summary>
internal static class Attachments
{
    /// <summary>
    /// True for a row <c>r</c> that this transaction has written. The writer of a row is kept in 32 bits, which repeat after four
    /// billion transactions; the time, common to a transaction, distinguishes those.
    /// </summary>
    internal const string ByThisTransaction = "r.xmin = pg_current_xact_id()::xid and r.updated_at = now()";

    /// <summary>
    /// True for a receipt <c>x</c> that has not expired. A plain comparison could use the index of expiries. In a plan that was made while
    /// the table was empty it does, and then reads all receipts.
    /// </summary>
    internal const string IsLive = "x.expires_at - now() > interval '0'";

    // A subquery instead of a join, so that each row is found by its key whatever size the table had when this was planned.
    private const string Written =
        "(select true from actors.record r where r.kind = i.kind and r.key = i.key and r.version = i.version and " + ByThisTransaction + ")";

    internal static NpgsqlBatchCommand Events((RecordWrite Write, NewEvent Item)[] events, long offset) => Sql.Command(
        $"""
        insert into actors.event (txid, kind, key, version, type, data, by, id)
        select (select (pg_current_xact_id()::text::bigint + $8)::text::xid8), i.kind, i.key, i.version, i.type, i.data, i.by, i.id
        from unnest($1, $2, $3, $4, $5, $6, $7) with ordinality as i (kind, key, version, type, data, by, id, ord) where {Written}
        order by i.ord
        """,
        Sql.Texts([.. events.Select(item => item.Write.Key.Kind)]), Sql.Texts([.. events.Select(item => item.Write.Key.Key)]),
        Sql.Longs([.. events.Select(item => item.Write.NewVersion)]),
        Sql.Texts([.. events.Select(item => item.Item.Type)]), Sql.Texts([.. events.Select(item => item.Item.Data)]),
        Sql.Texts([.. events.Select(item => item.Item.By)]), Sql.Ids([.. events.Select(item => item.Item.Id ?? Guid.NewGuid())]),
        Sql.Long(offset));

    /// <param name="receipts">The receipts.</param>
    /// <param name="withUnits">Whether the database is sealed, and so has the column by which receipts move with their records.</param>
    internal static NpgsqlBatchCommand Receipts((RecordWrite Write, NewReceipt Item)[] receipts, bool withUnits)
    {
        var (column, value) = withUnits ? (", unit", ", $8[i.ord]") : ("", "");
        var command = Sql.Command(
            $"""
            insert into actors.receipt (id, body_hash, reply, expires_at{column})
            select i.id, i.body_hash, i.reply, now() + i.retention * interval '1 microsecond'{value}
            from unnest($1, $2, $3, $4, $5, $6, $7) with ordinality as i (kind, key, version, id, body_hash, reply, retention, ord)
            where {Written}
            order by i.ord
            """,
            Sql.Texts([.. receipts.Select(item => item.Write.Key.Kind)]), Sql.Texts([.. receipts.Select(item => item.Write.Key.Key)]),
            Sql.Longs([.. receipts.Select(item => item.Write.NewVersion)]), Ids(receipts),
            Sql.Ids([.. receipts.Select(item => item.Item.BodyHash)]), Sql.Texts([.. receipts.Select(item => item.Item.Reply)]),
            Sql.Longs([.. receipts.Select(item => item.Item.Retention.Ticks / TimeSpan.TicksPerMicrosecond)]));
        if (withUnits) command.Parameters.Add(Sql.Shorts([.. receipts.Select(item => (short)UnitSet.UnitOf(item.Write.Key))]));
        return command;
    }

    internal static NpgsqlBatchCommand DropExpired((RecordWrite Write, NewReceipt Item)[] receipts)
        => Sql.Command($"delete from actors.receipt x where id = any ($1) and not ({IsLive})", Ids(receipts));

    private static NpgsqlParameter Ids((RecordWrite Write, NewReceipt Item)[] receipts)
        => Sql.Ids([.. receipts.Select(item => ReceiptId.Of(item.Write.Key, item.Item.RequestId))]);
}
