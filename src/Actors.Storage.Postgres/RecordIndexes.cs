namespace Actors.Storage.Postgres;

/// <summary>
/// The indexes of the queue, of the unlisted tags and of unowned entities. A migration builds them only if the table is small. See
/// "Indexes of records" in src/Upgrades/README.md.
/// </summary>
internal static class RecordIndexes
{
    // The indexes of such a table are built in a fraction of a second.
    internal const int SmallTableBytes = 32 * 1024 * 1024;

    /// <summary>The indexes of the schema's sixth step.</summary>
    internal static IReadOnlyList<(string Name, string Definition)> OfJobs { get; } =
    [
        ("record_ready", "on actors.record (kind, ready_at, key) include (lane) where ready_at is not null"),
        ("record_lane", "on actors.record (kind, lane, ready_at, key) where lane is not null"),
        ("record_unlisted", UnlistedTags.Index),
    ];

    /// <summary>The name of each index, and the text that follows it in "create index".</summary>
    internal static IReadOnlyList<(string Name, string Definition)> All { get; } = [.. OfJobs, PostgresOwners.Index];

    internal static string CreateIfSmall(IEnumerable<(string Name, string Definition)> indexes) =>
        $"""
        do $$ begin
            if pg_relation_size('actors.record') <= {SmallTableBytes} then
                {string.Concat(indexes.Select(index => $"create index if not exists {index.Name} {index.Definition};"))}
            end if;
        end $$;
        """;
}
