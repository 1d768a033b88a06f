using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>One write of each of this silo's last commits, to notice a server that has lost them.</summary>
internal sealed class LastCommits
{
    // The most lanes that a database can have. The last commit in the server's log can be answered before those of all others.
    private const int Kept = 4;

    private const string Lacks =
        $"""
        select exists (select from unnest($1, $2, $3, $4) as i (kind, key, slot, version) where i.version > coalesce(
            (select r.version from actors.record r where r.kind = i.kind and r.key = i.key),
            (select f.floor from actors.slot_floor f where f.kind = i.kind and f.slot = i.slot), 0))
            and coalesce((select value::bigint from actors.meta where key = '{MetaKeys.LayoutVersion}'), 0) = $5
        """;

    private readonly Lock _gate = new();
    private readonly Queue<(RecordKey Key, long Version, long Epoch)> _writes = new();

    internal void Add(RecordWrite write, long epoch)
    {
        lock (_gate)
        {
            if (_writes.Count == Kept) _writes.Dequeue();
            _writes.Enqueue((write.Key, write.NewVersion, epoch));
        }
    }

    /// <summary>
    /// Whether one is missing. Those that have moved do not count, nor those of other epochs: a recovery has dealt with them.
    /// </summary>
    internal async Task<bool> IsAnyMissingAsync(NpgsqlConnection connection, StoredFacts facts, CancellationToken cancellationToken)
    {
        (RecordKey Key, long Version, long Epoch)[] writes;
        var (epoch, layout) = (facts.Epoch.Number, facts.Layout);
        lock (_gate) writes = [.. _writes.Where(write => write.Epoch == epoch && layout?.Holds(write.Key) is not false)];
        if (writes.Length == 0) return false;

        var missing = await Sql.ScalarAsync(
            connection,
            Lacks,
            cancellationToken,
            Sql.Texts([.. writes.Select(write => write.Key.Kind)]),
            Sql.Texts([.. writes.Select(write => write.Key.Key)]),
            Sql.Shorts([.. writes.Select(write => write.Key.Slot)]),
            Sql.Longs([.. writes.Select(write => write.Version)]),
            Sql.Long(facts.LayoutVersion)).ConfigureAwait(false);
        return missing is true;
    }
}
