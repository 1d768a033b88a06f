namespace Actors.Storage.Postgres;

/// <summary>
/// The indexes of the queue and of the unlisted tags. A migration builds them only if the table is small. See "Indexes of records" in
/// src/Upgrades/README.md.
/// </summary>
internal static class RecordIndexes
{
    // The indexes of such a table are built in a fraction of a second.
    internal const int SmallTableBytes = 32 * 1024 * 1024;

    /// <summary>The name of each index, and the text that follows it in "create index".</summary>
    internal static IReadOnlyList<(string Name, string Definition)> All { get; } =
    [
        ("record_ready", "on actors.record (kind, ready_at, key) include (lane) where ready_at is not null"),
        ("record_lane", "on actors.record (kind, lane, ready_at, key) where lane is not null"),
        ("record_unlisted", UnlistedTags.Index),
    ];

    internal static string CreateIfSmall =>
        $"""
        do $$ begin
            if pg_relation_size('actors.record') <= {SmallTableBytes} then
                {string.Concat(All.Select(index => $"create index if not exists {index.Name} {index.Definition};"))}
            end if;
        end $$;
        """;
}
