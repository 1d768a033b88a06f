using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// A batch as a pipeline of statements that are sent together: one round trip and one transaction, in which each statement has its own
/// snapshot (read committed). It begins with the gate and the guard. A batch is first tried as a <see cref="SingleCommit"/>.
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
/// <param name="rows">The writes to send.</param>
/// <param name="dropExpired">
/// Whether to remove expired receipts first. Usually not, because ids are seldom reused: if an old receipt is in the way, the whole
/// batch fails and is sent again with this.
/// </param>
internal sealed class CommitPipeline(CommitRows rows, bool dropExpired)
{
    private const string IsAboveFloor = "(select f.floor from actors.slot_floor f where f.kind = i.kind and f.slot = i.slot) <= i.expected";

    // A subquery instead of a join, so that each row is found by its key whatever size the table had when this was planned.
    private const string IsWritten =
        $"""
        (select true from actors.record r where r.kind = i.kind and r.key = i.key and r.version = i.version
            and {Attachments.ByThisTransaction})
        """;

    private readonly (string Kind, short Slot)[] _floors
        = [.. rows.Inserts.Concat(rows.Deletes).Select(write => (write.Key.Kind, write.Key.Slot)).Distinct()];

    /// <summary>
    /// Whether a floor was missing, and with it the insert that needs it. This only happens if the store has lost writes.
    /// </summary>
    internal bool LacksFloors { get; private set; }

    /// <summary>Sends the batch, and notes in its rows which were written.</summary>
    internal void Run(CommitConnection connection, ServerGuard guard, VerifiedServer server, TimeSpan floorTimeout, TimeSpan rowTimeout)
    {
        using var batch = new NpgsqlBatch();
        Compose(batch.BatchCommands, server, floorTimeout, rowTimeout);
        LacksFloors = connection.Run(batch, reader => Read(reader, guard)) < _floors.Length;
    }

    private void Compose(NpgsqlBatchCommandCollection commands, VerifiedServer server, TimeSpan floorTimeout, TimeSpan rowTimeout)
    {
        commands.Add(CommitGate.Enter(floorTimeout));
        commands.Add(ServerGuard.Command(server, _floors.Length > 0 ? floorTimeout : rowTimeout));
        if (rows.Events.Count > 0) commands.Add(Sql.Command(FeedOrder.Announce));
        if (_floors.Length > 0)
        {
            commands.Add(LockFloors());
            commands.Add(Sql.LockTimeout(rowTimeout));
        }

        if (rows.Updates.Count > 0) Add(parameters => rows.Update(parameters, "true"));
        if (rows.Inserts.Count > 0) Add(parameters => rows.Insert(parameters, IsAboveFloor));
        if (rows.Events.Count > 0) Add(parameters => Attachments.Events(rows, server, parameters, IsWritten));
        if (rows.Receipts.Count > 0 && dropExpired) commands.Add(Attachments.DropExpired(rows));
        if (rows.Receipts.Count > 0) Add(parameters => Attachments.Receipts(rows, server, parameters, IsWritten));
        if (rows.Deletes.Count > 0) commands.Add(rows.Delete());

        void Add(Func<SqlParameters, string> text) => commands.Add(SqlParameters.Command(text));
    }

    /// <summary>Returns the number of floors that it has found.</summary>
    private int Read(NpgsqlDataReader reader, ServerGuard guard)
    {
        reader.NextResult();
        reader.Read();
        guard.Note(reader);
        if (rows.Events.Count > 0) reader.NextResult();
        var floors = 0;
        if (_floors.Length > 0)
        {
            reader.NextResult();
            while (reader.Read()) floors++;
            reader.NextResult();
        }

        // Only the updates and the inserts return rows from here on.
        while (reader.NextResult())
        {
            while (reader.Read()) rows.NoteWritten(reader);
        }

        return floors;
    }

    private NpgsqlBatchCommand LockFloors() => Sql.Command(
        $"""
        select true from unnest($1, $2) as i (kind, slot) join actors.slot_floor f on f.kind = i.kind and f.slot = i.slot
        order by f.kind, f.slot for {(rows.Deletes.Count > 0 ? "update" : "share")} of f
        """,
        Sql.Texts([.. _floors.Select(floor => floor.Kind)]), Sql.Shorts([.. _floors.Select(floor => floor.Slot)]));
}
