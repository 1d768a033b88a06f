using System.Data.Common;
using Actors.Benchmarks.Databases;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Actors.Benchmarks.Queries;

/// <summary>
/// Fills a store with bookings by SQL. The booking n belongs to the customer n % 100. The rows are for queries only: their slots are not
/// those of their keys.
/// </summary>
internal static class CopiedBookings
{
    internal const int Customers = 100;

    /// <summary>Adds bookings. With the id of the index, they get their entries; no silo may use the store then.</summary>
    internal static async Task AddAsync(BenchDatabase database, int from, int until, string? index, CancellationToken cancellationToken)
    {
        await using DbConnection connection = database is PostgresBench postgres
            ? new NpgsqlConnection($"{postgres.Ours};Search Path=actors")
            : new SqliteConnection($"Data Source={((SqliteBench)database).Ours};Pooling=false");
        await connection.OpenAsync(cancellationToken);
        foreach (var sql in database is PostgresBench ? Postgres(from, until, index) : Sqlite(from, until, index))
        {
            await using var command = connection.CreateCommand();
            command.CommandText = sql;
            command.CommandTimeout = 0;
            await command.ExecuteNonQueryAsync(cancellationToken);
        }
    }

    private static string State =>
        $$$"""
        '{"version":1,"state":{"customer":"c' || (n % {{{Customers}}}) || '","number":' || n || ',"text":"{{{new string('x', 200)}}}"}}'
        """;

    private static string Entry(string index, string hexadecimal) => $"'\u0001{index}=1c' || (n % {Customers}) || '!108' || {hexadecimal}";

    private static string[] Sqlite(int from, int until, string? index) =>
    [
        "pragma synchronous = off; pragma cache_size = -500000",
        $"""
        with recursive numbers (n) as (select {from} union all select n + 1 from numbers where n + 1 < {until})
        insert into record (kind, key, slot, version, state, status, tags, updated_at)
        select 'entity/booking', printf('%08d', n), 0, 1, {State}, 'present',
            json_array({(index is null ? "" : Entry(index, "printf('%015x', n)"))}), 0
        from numbers
        """,
        "pragma wal_checkpoint(truncate)",
    ];

    private static string[] Postgres(int from, int until, string? index) =>
    [
        // The tags are copied in the same statement, because a trigger for each row would take most of the run.
        "set session_replication_role = replica; set maintenance_work_mem = '256MB'",
        $"""
        with copied as (
            insert into record (kind, key, slot, version, state, status, tags, updated_at)
            select 'entity/booking', lpad(n::text, 8, '0'), 0, 1, {State}, 'present',
                array[{(index is null ? "" : Entry(index, "lpad(to_hex(n), 15, '0')"))}]::text[], now()
            from generate_series({from}::bigint, {until - 1}) n
            returning kind, key, tags)
        insert into record_tag select unnest(tags), kind, key from copied
        """,
        "vacuum analyze",
        "checkpoint",
    ];
}
