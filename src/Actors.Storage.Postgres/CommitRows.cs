using System.Globalization;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>The writes of one transaction, and the statements that write their rows.</summary>
internal sealed class CommitRows
{
    private const string NoReceipt =
        $"(i.receipts is null or not exists (select from actors.receipt x where x.id = any (i.receipts::uuid[]) and {Attachments.IsLive}))";

    // With a plain equality of the kinds, the planner could scan the primary key and search the writes for each row, which is right
    // while the table is tiny, and keep that plan while it grows. "= any" only allows an index look-up per write, which also keeps the
    // order of the batch.
    private const string SameRow = "r.kind = any (array[i.kind]) and r.key = i.key";

    private const string AsExpected = "r.version = i.expected";

    private readonly Dictionary<(string Kind, string Key), int> _places;

    /// <param name="writes">All writes of the batch.</param>
    /// <param name="pending">The positions of those to send, ascending.</param>
    internal CommitRows(IReadOnlyList<RecordWrite> writes, IReadOnlyList<int> pending)
    {
        Written = new bool[writes.Count];
        _places = new(pending.Count);
        foreach (var place in pending)
        {
            var write = writes[place];
            _places.Add((write.Key.Kind, write.Key.Key), place);
            (write.Action == WriteAction.Insert ? Inserts : Updates).Add(write);
            if (write.Action == WriteAction.Delete) Deletes.Add(write);
            foreach (var item in write.Events) Events.Add((write, item));
            foreach (var item in write.Receipts) Receipts.Add((write, item));
        }
    }

    /// <summary>Includes the deletes.</summary>
    internal List<RecordWrite> Updates { get; } = [];

    internal List<RecordWrite> Inserts { get; } = [];

    internal List<RecordWrite> Deletes { get; } = [];

    internal List<(RecordWrite Write, NewEvent Item)> Events { get; } = [];

    internal List<(RecordWrite Write, NewReceipt Item)> Receipts { get; } = [];

    /// <summary>For every write of the batch, by its position, whether it was written.</summary>
    internal bool[] Written { get; }

    /// <summary>Whether the transaction has only one write.</summary>
    internal bool IsLone => _places.Count == 1;

    /// <summary>Takes a row that <see cref="Update"/> or <see cref="Insert"/> has returned.</summary>
    internal void NoteWritten(NpgsqlDataReader row) => Written[_places[(row.GetString(0), row.GetString(1))]] = true;

    /// <summary>Updates the rows for which a condition holds too, and returns their kinds and keys.</summary>
    internal string Update(SqlParameters parameters, string condition)
    {
        var change = Updates.TrueForAll(IsHot) ? UpdateStates(parameters) : UpdateAll(parameters);
        return $"update actors.record r set version = i.version, updated_at = now(), {change} and {condition} returning r.kind, r.key";
    }

    /// <summary>Inserts the rows for which a condition holds too, and returns their kinds and keys. It must check the floors.</summary>
    internal string Insert(SqlParameters parameters, string condition)
    {
        var input = AllColumns(Inserts, parameters).Short("slot", write => write.Key.Slot);
        var (column, value) = HasStarts(Inserts) ? (", start", ", i.start") : ("", "");
        if (HasPlaces(Inserts)) (column, value) = ($"{column}, ready_at, lane", $"{value}, i.ready_at, i.lane");
        return $"""
            insert into actors.record (kind, key, slot, version, state, status, tags, due_at, updated_at{column})
            select i.kind, i.key, i.slot, i.version, i.state, i.status, i.tags::text[], {Due.Instant}, now(){value}
            from {input.NumberedTable}
            where {condition} and {NoReceipt}
            order by i.ord
            on conflict (kind, key) do nothing
            returning kind, key
            """;
    }

    /// <summary>Removes the rows that <see cref="Update"/> has marked in this transaction, and raises their floors.</summary>
    internal NpgsqlBatchCommand Delete() => Sql.Command(
        $"""
        with gone as (
            delete from actors.record r
            using unnest($1, $2, $3) as i (kind, key, version)
            where {SameRow} and r.version = i.version and {Attachments.ByThisTransaction} returning r.kind, r.slot, r.version),
        floors as (select kind, slot, max(version) as floor from gone group by kind, slot)
        insert into actors.slot_floor as f (kind, slot, floor) select kind, slot, floor from floors
        on conflict (kind, slot) do update set floor = excluded.floor where f.floor < excluded.floor
        """,
        Kinds(Deletes), Keys(Deletes), NewVersions(Deletes));

    private static bool IsHot(RecordWrite write) => write.Action == WriteAction.Update && write.KeepsFacets && !write.Due.Changes;

    // Half the columns to send, read and store, and no trigger to ask.
    private string UpdateStates(SqlParameters parameters)
    {
        var input = StateColumns(Updates, parameters);
        if (Receipts.Count > 0) input.Text("receipts", ReceiptIds);
        var check = Receipts.Count > 0 ? $" and {NoReceipt}" : "";
        return $"state = i.state from {input.Table} where {SameRow} and {AsExpected}{check}";
    }

    // A delete first only marks its row with its last version. So it takes its lock in the order of the rows, and its events and
    // receipts find their row. The last statement removes the marked rows.
    private string UpdateAll(SqlParameters parameters)
    {
        var input = AllColumns(Updates, parameters);
        if (Deletes.Count > 0) input.Flag("deletes", write => write.Action == WriteAction.Delete);

        // One write can replace a saga that has expired with a new one.
        var start = HasStarts(Updates) ? $"start = coalesce(nullif(i.start, {StartQuery.Unknown}), r.start)," : "";
        return $"""
            {start} {SetPlaces(input)} state = {Keeping("state", "i.state")}, status = {Keeping("status", "i.status")},
                tags = {Keeping("tags", "i.tags::text[]")},
                due_at = {Keeping("due_at", $"case i.due when {Due.Keep} then r.due_at else {Due.Instant} end")}
            from {input.Table}
            where {SameRow} and {AsExpected} and {NoReceipt}
            """;

        string Keeping(string column, string value) => Deletes.Count == 0 ? value : $"case when i.deletes then r.{column} else {value} end";
    }

    // A write without a place takes its row out of the queue. That needs no column, unless another write of the batch keeps its place.
    private string SetPlaces(SqlRows<RecordWrite> input)
    {
        if (Updates.TrueForAll(write => write.KeepsPlace)) return "";
        var (readyAt, lane) = HasPlaces(Updates) ? ("i.ready_at", "i.lane") : ("null", "null");
        if (!Updates.Exists(write => write.KeepsPlace)) return $"ready_at = {readyAt}, lane = {lane},";

        input.Flag("keeps", write => write.KeepsPlace);
        return $"ready_at = case when i.keeps then r.ready_at else {readyAt} end, lane = case when i.keeps then r.lane else {lane} end,";
    }

    private SqlRows<RecordWrite> StateColumns(List<RecordWrite> writes, SqlParameters parameters)
        => new SqlRows<RecordWrite>(writes, parameters, IsLone)
            .Text("kind", write => write.Key.Kind)
            .Text("key", write => write.Key.Key)
            .Long("expected", write => write.ExpectedVersion)
            .Long("version", write => write.NewVersion)
            .Text("state", write => write.State);

    private SqlRows<RecordWrite> AllColumns(List<RecordWrite> writes, SqlParameters parameters)
    {
        var input = StateColumns(writes, parameters)
            .Text("status", write => write.Status)
            .Text("tags", write => TextArray.Of(write.Tags))
            .Long("due", write => Due.Of(write.Due))
            .Text("receipts", ReceiptIds);
        if (HasPlaces(writes)) input.Instant("ready_at", write => write.ReadyAt).Text("lane", write => write.Place?.Lane);
        return HasStarts(writes) ? input.Long("start", write => write.Start) : input;
    }

    // Without a start, the statement also works in a database that does not have the column yet.
    private static bool HasStarts(List<RecordWrite> writes) => writes.Exists(write => write.Start != StartQuery.Unknown);

    private static bool HasPlaces(List<RecordWrite> writes) => writes.Exists(write => write.Place is not null && !write.KeepsPlace);

    private static NpgsqlParameter Kinds(List<RecordWrite> writes) => Sql.Texts([.. writes.Select(write => write.Key.Kind)]);

    private static NpgsqlParameter Keys(List<RecordWrite> writes) => Sql.Texts([.. writes.Select(write => write.Key.Key)]);

    private static NpgsqlParameter NewVersions(List<RecordWrite> writes) => Sql.Longs([.. writes.Select(write => write.NewVersion)]);

    private static string? ReceiptIds(RecordWrite write) => write.Receipts.IsEmpty
        ? null
        : $"{{{string.Join(',', write.Receipts.Select(receipt => ReceiptId.Of(write.Key, receipt.RequestId)))}}}";

    /// <summary>Encodes a due change as a number: microseconds from now, or one of two special values.</summary>
    private static class Due
    {
        internal const string Keep = "-1";
        internal const string Instant = "case when i.due >= 0 then now() + i.due * interval '1 microsecond' end";
        private const long Never = -2;

        internal static long Of(DueChange change)
        {
            if (!change.Changes) return long.Parse(Keep, CultureInfo.InvariantCulture);
            return change.After is { } after ? after.Ticks / TimeSpan.TicksPerMicrosecond : Never;
        }
    }
}
