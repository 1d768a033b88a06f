using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite;

/// <summary>Scans events and receipts on the thread of lists, so that only the replacements delay commits.</summary>
internal sealed class SqliteEraser(SqliteThread lister, SqliteThread writer, PageGaps gaps) : IDatabaseEraser
{
    private static readonly string Receipts =
        $"""
        select id, marks, expires_at from (
            select id, expires_at, case
                when substr(reply, 1, {ReceiptMarks.Start.Length}) = '{ReceiptMarks.Start}'
                    then substr(reply, {ReceiptMarks.Start.Length + 1}, {2 * ReceiptMarks.Length})
                when substr(reply, 1, {SecretCipher.Prefix.Length}) = '{SecretCipher.Prefix}' then lower(hex(body_hash)) end as marks
            from receipt where expires_at > $1 and expires_at <= $2)
        where substr(marks, 1, {ReceiptMarks.Length}) in (select value from json_each($3))
            or substr(marks, {ReceiptMarks.Length + 1}) in (select value from json_each($3))
        """;

    public IAsyncEnumerable<IReadOnlyList<FoundEvent>> FindEventsAsync(
        IReadOnlyCollection<string> records, string type, CancellationToken cancellationToken)
    {
        const string sql =
            """
            select position, kind, key, version, type, case when type = $4 then data else '' end from event
            where position > $1 and position <= $2 and (type = $4 or kind || '/' || key in (select value from json_each($3)))
            order by position
            """;
        return ScanAsync("event", "position", sql, [JsonSerializer.Serialize(records), type], EventOf, cancellationToken);
    }

    public Task ReplaceEventsAsync(IReadOnlyList<FoundEvent> events, CancellationToken cancellationToken)
    {
        const string sql = "update event set type = $1, data = $2, by = '', metadata = null where position = $3";
        return writer.RunAsync(session => session.Transaction(() => events.Sum(found => Replace(session, found))), cancellationToken);

        static int Replace(SqliteSession session, FoundEvent found) => session.Execute(sql, found.Type, found.Data, found.Position.Row);
    }

    public IAsyncEnumerable<IReadOnlyList<FoundReceipt>> FindReceiptsAsync(
        IReadOnlyCollection<string> marks, CancellationToken cancellationToken)
        => ScanAsync("receipt", "expires_at", Receipts, [JsonSerializer.Serialize(marks)], ReceiptOf, cancellationToken);

    public Task<Dictionary<Guid, string>> ReadRepliesAsync(IReadOnlyList<FoundReceipt> receipts, CancellationToken cancellationToken)
    {
        return lister.RunAsync(session => Read(session).ToDictionary(), cancellationToken);

        IEnumerable<(Guid, string)> Read(SqliteSession session)
            => from found in receipts
               let reply = (string?)session.Scalar("select reply from receipt where id = $1", SqliteValues.Bytes(found.Id))
               where reply is not null
               select (found.Id, reply);
    }

    public Task ReplaceReceiptsAsync(IReadOnlyList<(FoundReceipt Found, StoredReceipt Next)> receipts, CancellationToken cancellationToken)
    {
        const string sql = "update receipt set body_hash = $1, reply = $2 where id = $3 and expires_at = $4";
        return writer.RunAsync(
            session => session.Transaction(() => receipts.Sum(one => Replace(session, one.Found, one.Next))), cancellationToken);

        static int Replace(SqliteSession session, FoundReceipt found, StoredReceipt next)
            => session.Execute(sql, SqliteValues.Bytes(next.BodyHash), next.Reply, SqliteValues.Bytes(found.Id), found.ExpiresAt);
    }

    public Task CompactAsync(CancellationToken cancellationToken) => gaps.ClearAsync(cancellationToken);

    private static FoundEvent EventOf(SqliteDataReader row) => new(
        new FeedPosition(0, row.GetInt64(0), Mark: 0),
        RecordKey.Create(row.GetString(1), row.GetString(2)),
        row.GetInt64(3),
        row.GetString(4),
        row.GetString(5));

    private static FoundReceipt ReceiptOf(SqliteDataReader row)
        => new(new Guid(row.GetFieldValue<byte[]>(0), bigEndian: true), row.GetString(1), row.GetInt64(2));

    /// <summary>Runs a query for one range of an indexed column after another. The range is $1 and $2.</summary>
    private async IAsyncEnumerable<IReadOnlyList<T>> ScanAsync<T>(
        string table,
        string column,
        string sql,
        object[] arguments,
        Func<SqliteDataReader, T> read,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var findEnd = $"select {column} from {table} where {column} > $1 order by {column} limit 1 offset {IDatabaseEraser.ChunkRows}";
        for (var after = long.MinValue; after != long.MaxValue;)
        {
            var start = after;
            (after, var rows) = await lister.RunAsync(session => ReadChunk(session, start), cancellationToken).ConfigureAwait(false);
            yield return rows;
        }

        (long End, List<T> Rows) ReadChunk(SqliteSession session, long after)
        {
            var end = (long?)session.Scalar(findEnd, after) ?? long.MaxValue;
            return (end, [.. session.Rows(sql, read, [after, end, .. arguments])]);
        }
    }
}
