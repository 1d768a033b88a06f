using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>A batch that is being committed: the results so far, and the writes that must still be sent.</summary>
internal sealed class Attempt(
    IReadOnlyList<RecordWrite> writes,
    CommitConnection connection,
    ServerGuard guard,
    VerifiedServer server,
    PostgresStorageOptions options)
{
    private readonly WriteResult[] _results = new WriteResult[writes.Count];
    private readonly Dictionary<int, Exception> _errors = [];

    internal IReadOnlyList<RecordWrite> Writes => writes;

    internal List<int> Pending { get; } = [.. Enumerable.Range(0, writes.Count)];

    internal IReadOnlyList<WriteResult> Results => _results;

    internal IReadOnlyDictionary<int, Exception> Errors => _errors;

    /// <summary>Whether slot floors are missing in the database that it had before.</summary>
    internal bool LacksFloors { get; private set; }

    /// <summary>Returns one of the writes that were committed, if any was.</summary>
    internal RecordWrite? FindCommitted()
    {
        var place = Array.IndexOf(_results, WriteResult.Committed);
        return place < 0 ? null : writes[place];
    }

    /// <summary>
    /// Refuses the writes that were decided before a recovery, or whose slots are paused or elsewhere. The guard keeps the others in their
    /// epoch and layout.
    /// </summary>
    internal void LeaveOutOutdated()
    {
        for (var place = 0; place < writes.Count; place++)
        {
            if (server.Layout?.Accepts(writes[place].Key) is false) Settle(place, WriteResults.Moved);
            else if (writes[place].IsOutdatedIn(server.Epoch.Number)) Settle(place, WriteResult.Conflict);
        }
    }

    internal void Send(IReadOnlyList<int> places, bool again)
    {
        if (places.Count == 0) return;
        var rows = new CommitRows(writes, places);
        if (again || !SingleCommit.TryRun(rows, connection, guard, server))
        {
            var pipeline = new CommitPipeline(rows, dropExpired: again);
            pipeline.Run(connection, guard, server, again ? TimeSpan.Zero : options.CommandTimeout / 2, options.LockTimeout);
            LacksFloors |= pipeline.LacksFloors;
        }

        foreach (var place in places) _results[place] = rows.Written[place] ? WriteResult.Committed : WriteResult.Conflict;
        if (places.Count == Pending.Count) Pending.Clear();
        else Pending.RemoveAll(place => places.Contains(place));
    }

    internal void Settle(int place, WriteResult result)
    {
        _results[place] = result;
        Pending.Remove(place);
    }

    internal void Fail(int place, Exception exception)
    {
        _errors[place] = exception;
        Pending.Remove(place);
    }

    /// <summary>Ends half-sent commits that may lock rows of this batch.</summary>
    internal void EndHalfSent()
    {
        using var batch = new NpgsqlBatch { BatchCommands = { HalfSentCommits.End(options.HalfSentAge) } };
        connection.Run(batch, static _ => true);
    }

    /// <summary>Returns the pending writes whose rows are locked by another transaction at this moment.</summary>
    internal HashSet<int> FindHeld()
    {
        const string rows = "select i.ord from unnest($1, $2) with ordinality as i (kind, key, ord) join actors.record r on r.kind = i.kind and r.key = i.key";
        var places = Pending.ToArray();
        using var batch = new NpgsqlBatch();
        batch.BatchCommands.Add(Sql.Command(rows, Keys()));
        batch.BatchCommands.Add(Sql.Command(rows + " for no key update of r skip locked", Keys()));
        return connection.Run(batch, reader =>
        {
            var held = new HashSet<int>();
            while (reader.Read()) held.Add(places[reader.GetInt64(0) - 1]);
            reader.NextResult();
            while (reader.Read()) held.Remove(places[reader.GetInt64(0) - 1]);
            return held;
        });

        NpgsqlParameter[] Keys() => [Sql.Texts([.. places.Select(i => writes[i].Key.Kind)]), Sql.Texts([.. places.Select(i => writes[i].Key.Key)])];
    }

    /// <summary>Distinguishes writes that were refused because of a receipt from those with a version conflict.</summary>
    internal void FindReceipts()
    {
        var owners = Enumerable.Range(0, writes.Count).Where(i => _results[i] == WriteResult.Conflict)
            .SelectMany(i => writes[i].Receipts.Select(receipt => (Id: ReceiptId.Of(writes[i].Key, receipt.RequestId), Place: i)))
            .ToDictionary(owner => owner.Id, owner => owner.Place);
        if (owners.Count == 0) return;
        using var batch = new NpgsqlBatch();
        batch.BatchCommands.Add(
            Sql.Command($"select id from actors.receipt x where id = any ($1) and {Attachments.IsLive}", Sql.Ids([.. owners.Keys])));
        foreach (var id in connection.Run(batch, Ids)) _results[owners[id]] = WriteResult.ReceiptExists;

        static List<Guid> Ids(NpgsqlDataReader reader)
        {
            var ids = new List<Guid>();
            while (reader.Read()) ids.Add(reader.GetGuid(0));
            return ids;
        }
    }
}
