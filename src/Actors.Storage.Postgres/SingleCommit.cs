using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// A batch as one statement. Each further one costs the server a start of its own, and the driver sends it through the thread pool.
/// <para>
/// Every part depends on the one before, so locks are taken in the order of <see cref="CommitPipeline"/>: gate, the announcement of
/// <see cref="FeedOrder"/>, floors, rows, inserted keys. The first three never wait. If one is not to be had, no row is written.
/// </para>
/// <para>
/// The statement has one snapshot, which a delete can overtake. But a floor is compared when it is locked, and a lock is always taken
/// on the newest version of its row.
/// </para>
/// </summary>
internal static class SingleCommit
{
    private const string MayWrite = "(select may_write from entered)";

    // "is true" makes it a hashed set. As a join, it would compare every pair.
    private const string IsWritten = "((i.kind, i.key) in (select kind, key from written)) is true";

    /// <summary>Returns false if nothing was written, for whatever reason. Then <see cref="CommitPipeline"/> decides.</summary>
    internal static bool TryRun(CommitRows rows, CommitConnection connection, ServerGuard guard, VerifiedServer server)
    {
        // A statement cannot remove a row that it has updated.
        if (rows.Deletes.Count > 0) return false;
        using var batch = new NpgsqlBatch { BatchCommands = { SqlParameters.Command(parameters => Compose(rows, server, parameters)) } };
        return connection.Run(batch, reader =>
        {
            if (!reader.Read()) return false;
            guard.Note(reader, column: 2);
            do rows.NoteWritten(reader);
            while (reader.Read());
            return true;
        });
    }

    private static string Compose(CommitRows rows, VerifiedServer server, SqlParameters parameters)
    {
        List<string> parts = [$"entered as materialized (select {Enter(rows, server, parameters)} as may_write)"];
        parts.Add((rows.Updates.Count, rows.Inserts.Count) switch
        {
            (_, 0) => $"written as ({rows.Update(parameters, MayWrite)})",
            (0, _) => $"written as ({rows.Insert(parameters, MayWrite)})",
            _ => $"""
                updated as ({rows.Update(parameters, MayWrite)}),
                inserted as ({rows.Insert(parameters, $"{MayWrite} and (select count(*) from updated) >= 0")}),
                written as (table updated union all table inserted)
                """,
        });
        var isWritten = rows.IsLone ? "exists (table written)" : IsWritten;
        if (rows.Events.Count > 0) parts.Add($"events as ({Attachments.Events(rows, server, parameters, isWritten)})");
        if (rows.Receipts.Count > 0) parts.Add($"receipts as ({Attachments.Receipts(rows, server, parameters, isWritten)})");
        return $"with {string.Join(", ", parts)} select kind, key, (select {StandbyWitness.LastCommitSql}) from written";
    }

    // Only "case" evaluates in the order of its text.
    private static string Enter(CommitRows rows, VerifiedServer server, SqlParameters parameters)
    {
        var gate = $"when {CommitGate.TryEnter(parameters.Add(Sql.Text(server.Token)))} is not true then false";
        var announcement = rows.Events.Count > 0 ? $"when not {FeedOrder.TryAnnounce} then false" : "";
        return $"case {gate} {announcement} else {(rows.Inserts.Count > 0 ? HasFloors(rows, parameters) : "true")} end";
    }

    private static string HasFloors(CommitRows rows, SqlParameters parameters)
    {
        var input = new SqlRows<RecordWrite>(rows.Inserts, parameters, rows.IsLone)
            .Text("kind", write => write.Key.Kind)
            .Short("slot", write => write.Key.Slot)
            .Long("expected", write => write.ExpectedVersion);
        return $"""
            (select count(*) from {input.Table}, lateral (
                select from actors.slot_floor f where f.kind = i.kind and f.slot = i.slot and f.floor <= i.expected for share skip locked) f
            ) = {parameters.Add(Sql.Long(rows.Inserts.Count))}
            """;
    }
}
