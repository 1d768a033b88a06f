using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Inserts the events and receipts of the writes that succeeded, and of no others.</summary>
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

    /// <summary>Inserts the events of the writes <c>i</c> for which <paramref name="isWritten"/> holds.</summary>
    internal static string Events(CommitRows rows, VerifiedServer server, SqlParameters parameters, string isWritten)
    {
        var input = new SqlRows<(RecordWrite Write, NewEvent Item)>(rows.Events, parameters, rows.IsLone)
            .Text("kind", row => row.Write.Key.Kind)
            .Text("key", row => row.Write.Key.Key)
            .Long("version", row => row.Write.NewVersion)
            .Text("type", row => row.Item.Type)
            .Text("data", row => row.Item.Data)
            .Text("by", row => row.Item.By)
            .Id("id", row => row.Item.Id ?? Guid.NewGuid());

        // Without metadata, the statement also works in a database that does not have the column yet.
        var hasMetadata = rows.Events.Exists(row => row.Item.Metadata is not null);
        if (hasMetadata) input.Text("metadata", row => row.Item.Metadata);
        var (column, value) = hasMetadata ? (", metadata", ", i.metadata") : ("", "");
        return $"""
            insert into actors.event (txid, kind, key, version, type, data, by, id{column})
            select (select (pg_current_xact_id()::text::bigint + {parameters.Add(Sql.Long(server.EventOffset))})::text::xid8),
                i.kind, i.key, i.version, i.type, i.data, i.by, i.id{value}
            from {input.NumberedTable} where {isWritten}
            order by i.ord
            """;
    }

    /// <summary>Inserts the receipts of the writes <c>i</c> for which <paramref name="isWritten"/> holds.</summary>
    internal static string Receipts(CommitRows rows, VerifiedServer server, SqlParameters parameters, string isWritten)
    {
        var input = new SqlRows<(RecordWrite Write, NewReceipt Item)>(rows.Receipts, parameters, rows.IsLone)
            .Text("kind", row => row.Write.Key.Kind)
            .Text("key", row => row.Write.Key.Key)
            .Long("version", row => row.Write.NewVersion)
            .Id("id", row => ReceiptId.Of(row.Write.Key, row.Item.RequestId))
            .Id("body_hash", row => row.Item.BodyHash)
            .Text("reply", row => row.Item.Reply)
            .Long("retention", row => row.Item.Retention.Ticks / TimeSpan.TicksPerMicrosecond);

        // A sealed database has the column by which receipts move with their records.
        if (server.Layout is not null) input.Short("unit", row => (short)UnitSet.UnitOf(row.Write.Key));
        var (column, value) = server.Layout is null ? ("", "") : (", unit", ", i.unit");
        return $"""
            insert into actors.receipt (id, body_hash, reply, expires_at{column})
            select i.id, i.body_hash, i.reply, now() + i.retention * interval '1 microsecond'{value}
            from {input.NumberedTable}
            where {isWritten}
            order by i.ord
            """;
    }

    internal static NpgsqlBatchCommand DropExpired(CommitRows rows)
        => Sql.Command($"delete from actors.receipt x where id = any ($1) and not ({IsLive})", Ids(rows));

    private static NpgsqlParameter Ids(CommitRows rows)
        => Sql.Ids([.. rows.Receipts.Select(item => ReceiptId.Of(item.Write.Key, item.Item.RequestId))]);
}
