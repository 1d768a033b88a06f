namespace Actors.Upgrades;

/// <summary>
/// Reads the time of a waiting job of 0.7.0, for the list of due records. Its last tag is U+0001, <c>queue/{name}/</c>, a time in
/// microseconds since 1970, and any further text. Such a row also has a later due time. Each expression is null for any other row.
/// </summary>
internal static class LegacyQueueTags
{
    private const string Start = "queue/";
    private const int TimeLength = 16;

    /// <summary>The time in PostgreSQL, from the column <c>tags</c>.</summary>
    internal static string TimeInPostgres
    {
        get
        {
            const string last = "tags[cardinality(tags)]";
            var micros = $"left(split_part({last}, '/', 3), {TimeLength})::bigint";
            return $"case when starts_with({last}, chr(1) || '{Start}') then to_timestamp(0) + {micros} * interval '1 microsecond' end";
        }
    }

    /// <summary>The time in SQLite, from the column <c>tags</c>.</summary>
    internal static string TimeInSqlite
    {
        get
        {
            const string last = "(tags ->> '$[#-1]')";
            var fromName = $"substr({last}, {Start.Length + 2})";
            var micros = $"substr({fromName}, instr({fromName}, '/') + 1, {TimeLength})";
            return $"case when instr({last}, char(1) || '{Start}') = 1 then cast({micros} as integer) end";
        }
    }
}
