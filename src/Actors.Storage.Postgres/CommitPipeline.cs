using System.Globalization;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// A batch as a pipeline of statements that are sent together: one round trip and one transaction, in which each statement has its own
/// snapshot (read committed). It begins with the gate and the guard. A batch of plain updates is first tried as a single statement.
/// <para>
/// All batches take their locks in the same order, so they never deadlock: (1) slot floors, sorted; (2) rows, in the order of the batch;
/// (3) inserted keys, in the order of the batch. Receipts belong to rows that are already locked. Only batches lock floors, each for at
/// least one flush, so the timeout for floors is much longer than that for rows.
/// </para>
/// <para>
/// No insert uses an outdated floor: a delete locks its floors exclusively from (1) to its commit, an insert locks them shared. An insert
/// that waits for a delete reads the floor in a statement that starts after the delete has committed, and sees the new value. A delete that
/// waits for an insert removes the row, if at all, after that insert has found that the key exists.
/// </para>
/// <para>
/// The transaction numbers of a key's events follow its commit order: a writer that expects version v has read it, so its transaction began,
/// and got its number, after the one that wrote v had ended.
/// </para>
/// </summary>
internal sealed class CommitPipeline
{
    private readonly IReadOnlyList<RecordWrite> _writes;
    private readonly List<int> _updates;
    private readonly List<int> _inserts = [];
    private readonly List<int> _deletes = [];
    private readonly bool _hot = true;
    private readonly bool _attaches;
    private readonly bool _hasEvents;
    private readonly bool _dropExpired;
    private int _floors;

    /// <param name="writes">All writes of the batch.</param>
    /// <param name="pending">The positions of those to send, ascending.</param>
    /// <param name="dropExpired">
    /// Whether to remove expired receipts first. Usually not, because ids are seldom reused: if an old receipt is in the way, the whole
    /// batch fails and is sent again with this.
    /// </param>
    internal CommitPipeline(IReadOnlyList<RecordWrite> writes, IReadOnlyList<int> pending, bool dropExpired)
    {
        _writes = writes;
        _updates = new List<int>(pending.Count);
        foreach (var place in pending)
        {
            var write = writes[place];
            (write.Action == WriteAction.Insert ? _inserts : _updates).Add(place);
            if (write.Action == WriteAction.Delete) _deletes.Add(place);
            _hot &= write.Action == WriteAction.Insert || IsHot(write);
            _hasEvents |= !write.Events.IsEmpty;
            _attaches |= !write.Events.IsEmpty || !write.Receipts.IsEmpty;
        }

        _dropExpired = dropExpired;
    }

    /// <summary>
    /// Whether a floor was missing, and with it the insert that needs it. This only happens if the store has lost writes.
    /// </summary>
    internal bool LacksFloors { get; private set; }

    private bool LocksFloors => _inserts.Count + _deletes.Count > 0;

    /// <summary>Sends the batch. Returns for every write, by its position, whether it was written.</summary>
    internal bool[] Run(CommitConnection connection, ServerGuard guard, VerifiedServer server, TimeSpan floorTimeout, TimeSpan rowTimeout)
    {
        using var batch = new NpgsqlBatch();
        Compose(batch.BatchCommands, server, floorTimeout, rowTimeout);
        return connection.Run(batch, reader => Read(reader, guard));
    }

    /// <summary>
    /// Sends plain updates with gate and guard in one statement: the driver sends a second one through the thread pool, which costs a third of
    /// the rate. Returns null if nothing was written, for whatever reason. Then <see cref="Run"/> decides.
    /// </summary>
    internal bool[]? TryRunAsOne(CommitConnection connection, ServerGuard guard, VerifiedServer server)
    {
        if (LocksFloors || _attaches) return null;
        var command = _hot ? WriteHot(isAlone: true) : Write(isAlone: true);
        command.Parameters.Add(Sql.Text(server.Token));
        using var batch = new NpgsqlBatch { BatchCommands = { command } };
        return connection.Run(batch, reader =>
        {
            if (!reader.Read()) return null;
            guard.Note(reader, column: 1);
            var written = new bool[_writes.Count];
            do written[_updates[(int)reader.GetInt64(0) - 1]] = true;
            while (reader.Read());
            return written;
        });
    }

    private void Compose(NpgsqlBatchCommandCollection commands, VerifiedServer server, TimeSpan floorTimeout, TimeSpan rowTimeout)
    {
        commands.Add(CommitGate.Enter(floorTimeout));
        commands.Add(ServerGuard.Command(server, LocksFloors ? floorTimeout : rowTimeout));
        if (_hasEvents) commands.Add(Sql.Command(FeedOrder.Announce));
        if (LocksFloors)
        {
            commands.Add(LockFloors());
            commands.Add(Sql.LockTimeout(rowTimeout));
        }

        if (_updates.Count > 0) commands.Add(_hot ? WriteHot(isAlone: false) : Write(isAlone: false));
        if (_inserts.Count > 0) commands.Add(Insert());
        if (_attaches) Attach(commands, server);
        if (_deletes.Count > 0) commands.Add(Delete());
    }

    private void Attach(NpgsqlBatchCommandCollection commands, VerifiedServer server)
    {
        int[] ordered = [.. _updates, .. _inserts];
        var events = ordered.SelectMany(i => _writes[i].Events.Select(item => (Write: _writes[i], Item: item))).ToArray();
        if (events.Length > 0) commands.Add(Attachments.Events(events, server.EventOffset));
        var receipts = ordered.SelectMany(i => _writes[i].Receipts.Select(item => (Write: _writes[i], Item: item))).ToArray();
        if (receipts.Length > 0 && _dropExpired) commands.Add(Attachments.DropExpired(receipts));
        if (receipts.Length > 0) commands.Add(Attachments.Receipts(receipts, withUnits: server.Layout is not null));
    }

    private bool[] Read(NpgsqlDataReader reader, ServerGuard guard)
    {
        reader.NextResult();
        reader.Read();
        guard.Note(reader);
        reader.NextResult();
        var written = new bool[_writes.Count];
        if (_hasEvents) reader.NextResult();
        if (LocksFloors) ReadFloors(reader);
        if (_updates.Count > 0)
        {
            while (reader.Read()) written[_updates[(int)reader.GetInt64(0) - 1]] = true;
            reader.NextResult();
        }

        if (_inserts.Count > 0)
        {
            var places = _inserts.ToDictionary(i => (_writes[i].Key.Kind, _writes[i].Key.Key));
            while (reader.Read()) written[places[(reader.GetString(0), reader.GetString(1))]] = true;
        }

        return written;
    }

    private void ReadFloors(NpgsqlDataReader reader)
    {
        var found = 0;
        while (reader.Read()) found++;
        LacksFloors = found < _floors;
        reader.NextResult();
        reader.NextResult();
    }

    private NpgsqlBatchCommand LockFloors()
    {
        var floors = _inserts.Concat(_deletes).Select(i => (_writes[i].Key.Kind, _writes[i].Key.Slot)).Distinct().ToArray();
        _floors = floors.Length;
        return Sql.Command(
            $"""
            select true from unnest($1, $2) as i (kind, slot) join actors.slot_floor f on f.kind = i.kind and f.slot = i.slot
            order by f.kind, f.slot for {(_deletes.Count > 0 ? "update" : "share")} of f
            """,
            Sql.Texts([.. floors.Select(floor => floor.Kind)]), Sql.Shorts([.. floors.Select(floor => floor.Slot)]));
    }

    private static bool IsHot(RecordWrite write)
        => write.Action == WriteAction.Update && write.KeepsFacets && !write.Due.Changes && write.Receipts.IsEmpty;

    // Only states: half the columns to send, read and store.
    private NpgsqlBatchCommand WriteHot(bool isAlone) => Sql.Command(
        $"""
        update actors.record r set version = i.version, updated_at = now(), state = i.state
        from unnest($1, $2, $3, $4, $5) with ordinality as i (kind, key, expected, version, state, ord)
        where {SameRow} and r.version = i.expected
        {Ending(isAlone, parameters: 5)}
        """,
        [.. IdentityColumns(_updates), Sql.Texts([.. _updates.Select(i => _writes[i].State)])]);

    // A delete first only marks its row with its last version. So it takes its lock in the order of the rows, and its events and
    // receipts find their row. The last statement removes the marked rows.
    private NpgsqlBatchCommand Write(bool isAlone)
    {
        var deletes = _deletes.Count > 0;

        // One write can replace a saga that has expired with a new one.
        var starts = HasStarts(_updates);
        var startArray = deletes ? "$11" : "$10";
        var setStart = starts ? $"start = coalesce(nullif({startArray}[i.ord], {StartQuery.Unknown}), r.start)," : "";
        var command = Sql.Command(
            $"""
            update actors.record r set version = i.version, updated_at = now(), {setStart}
                state = {Keeping("state", "i.state")}, status = {Keeping("status", "i.status")}, tags = {Keeping("tags", "i.tags::text[]")},
                due_at = {Keeping("due_at", $"case i.due when {Due.Keep} then r.due_at else {Due.Instant} end")}
            from unnest($1, $2, $3, $4, $5, $6, $7, $8, $9{(deletes ? ", $10" : "")}) with ordinality
                as i (kind, key, expected, version, state, status, tags, due, receipts{(deletes ? ", deletes" : "")}, ord)
            where {SameRow} and r.version = i.expected and {NoReceipt}
            {Ending(isAlone, parameters: starts ? 10 : 9)}
            """,
            Columns(_updates));
        if (deletes) command.Parameters.Add(Sql.Flags([.. _updates.Select(i => _writes[i].Action == WriteAction.Delete)]));
        if (starts) command.Parameters.Add(Starts(_updates));
        return command;

        string Keeping(string column, string value) => deletes ? $"case when i.deletes then r.{column} else {value} end" : value;
    }

    // A statement that is alone has no deletes, and the token as its last parameter.
    private static string Ending(bool isAlone, int parameters)
        => isAlone ? $"and {CommitGate.TryEnter(parameters + 1)} returning i.ord, (select {StandbyWitness.LastCommitSql})" : "returning i.ord";

    private NpgsqlBatchCommand Insert()
    {
        var starts = HasStarts(_inserts);
        var (column, value) = starts ? (", start", ", $11[i.ord]") : ("", "");
        var command = Sql.Command(
            $$"""
            insert into actors.record (kind, key, slot, version, state, status, tags, due_at, updated_at{{column}})
            select i.kind, i.key, i.slot, i.version, i.state, i.status, i.tags::text[], {{Due.Instant}}, now(){{value}}
            from unnest($1, $2, $3, $4, $5, $6, $7, $8, $9, $10) with ordinality
                as i (kind, key, expected, version, state, status, tags, due, receipts, slot, ord)
            where (select f.floor from actors.slot_floor f where f.kind = i.kind and f.slot = i.slot) <= i.expected and {{NoReceipt}}
            order by i.ord
            on conflict (kind, key) do nothing
            returning kind, key
            """,
            Columns(_inserts));
        command.Parameters.Add(Sql.Shorts([.. _inserts.Select(i => _writes[i].Key.Slot)]));
        if (starts) command.Parameters.Add(Starts(_inserts));
        return command;
    }

    // Without a start, the statement also works in a database that does not have the column yet.
    private bool HasStarts(List<int> places) => places.Exists(i => _writes[i].Start != StartQuery.Unknown);

    private NpgsqlParameter Starts(List<int> places) => Sql.Longs([.. places.Select(i => _writes[i].Start)]);

    private NpgsqlBatchCommand Delete() => Sql.Command(
        $"""
        with gone as (
            delete from actors.record r
            using unnest($1, $2, $3) as i (kind, key, version)
            where {SameRow} and r.version = i.version and {Attachments.ByThisTransaction} returning r.kind, r.slot, r.version),
        floors as (select kind, slot, max(version) as floor from gone group by kind, slot)
        insert into actors.slot_floor as f (kind, slot, floor) select kind, slot, floor from floors
        on conflict (kind, slot) do update set floor = excluded.floor where f.floor < excluded.floor
        """,
        Sql.Texts([.. _deletes.Select(i => _writes[i].Key.Kind)]), Sql.Texts([.. _deletes.Select(i => _writes[i].Key.Key)]),
        Sql.Longs([.. _deletes.Select(i => _writes[i].NewVersion)]));

    private const string NoReceipt =
        $"(i.receipts is null or not exists (select from actors.receipt x where x.id = any (i.receipts::uuid[]) and {Attachments.IsLive}))";

    // With a plain equality of the kinds, the planner could scan the primary key and search the writes for each row, which is right
    // while the table is tiny, and keep that plan while it grows. "= any" only allows an index look-up per write, which also keeps the
    // order of the batch.
    private const string SameRow = "r.kind = any (array[i.kind]) and r.key = i.key";

    private NpgsqlParameter[] IdentityColumns(List<int> places)
    {
        var count = places.Count;
        string[] kinds = new string[count], keys = new string[count];
        long[] expected = new long[count], versions = new long[count];
        for (var n = 0; n < count; n++)
        {
            var write = _writes[places[n]];
            (kinds[n], keys[n], expected[n], versions[n]) = (write.Key.Kind, write.Key.Key, write.ExpectedVersion, write.NewVersion);
        }

        return [Sql.Texts(kinds), Sql.Texts(keys), Sql.Longs(expected), Sql.Longs(versions)];
    }

    private NpgsqlParameter[] Columns(List<int> places)
    {
        var count = places.Count;
        string[] states = new string[count], statuses = new string[count], tags = new string[count];
        var due = new long[count];
        var receipts = new string?[count];
        for (var n = 0; n < count; n++)
        {
            var write = _writes[places[n]];
            (states[n], statuses[n], tags[n], due[n]) = (write.State, write.Status, TextArray.Of(write.Tags), Due.Of(write.Due));
            receipts[n] = write.Receipts.IsEmpty ? null : $"{{{string.Join(',', write.Receipts.Select(receipt => ReceiptId.Of(write.Key, receipt.RequestId)))}}}";
        }

        return [.. IdentityColumns(places), Sql.Texts(states), Sql.Texts(statuses), Sql.Texts(tags), Sql.Longs(due), Sql.Texts(receipts)];
    }

    /// <summary>Encodes a due change as a number: microseconds from now, or one of two special values.</summary>
    private static class Due
    {
        internal const string Keep = "-1";
        internal const string Instant = "case when i.due >= 0 then now() + i.due * interval '1 microsecond' end";
        private const long Never = -2;

        internal static long Of(DueChange change)
            => !change.Changes ? long.Parse(Keep, CultureInfo.InvariantCulture) : change.After is { } after ? after.Ticks / TimeSpan.TicksPerMicrosecond : Never;
    }
}
