namespace Actors.Storage.Postgres;

/// <summary>The columns and indexes of the queue. See "The queue" in src/Upgrades/README.md.</summary>
internal static class QueueSchema
{
    // Both indexes of such a table are built in a fraction of a second.
    private const int SmallTableBytes = 32 * 1024 * 1024;

    private const string Ready = "record_ready on actors.record (kind, ready_at, key) include (lane) where ready_at is not null";
    private const string Lane = "record_lane on actors.record (kind, lane, ready_at, key) where lane is not null";

    /// <summary>Rewrites no row. A large table gets its indexes in the background.</summary>
    internal static readonly string Step =
        $"""
        alter table actors.record add column if not exists ready_at timestamptz, add column if not exists lane text collate "C";
        do $$ begin
            if pg_relation_size('actors.record') <= {SmallTableBytes} then
                create index if not exists {Ready};
                create index if not exists {Lane};
            end if;
        end $$;
        """;

    /// <summary>The name of each index, and the text after "create index".</summary>
    internal static IReadOnlyList<(string Name, string Definition)> Indexes { get; } = [("record_ready", Ready), ("record_lane", Lane)];
}
