using System.Data.Common;
using System.Text.Json;
using Actors.Benchmarks.Databases;
using Actors.Benchmarks.Sagas;
using Actors.Entities.Documents;
using Actors.Storage;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Actors.Benchmarks.Pages;

/// <summary>
/// Fills a store with copies of one document and one completed saga. Each saga starts a second after the one before. All copies have the
/// common tag. The rare tag is on 100 of each, far apart in the small store. The copies are for lists only: their slots are not those of
/// their keys.
/// </summary>
internal sealed class CopiedRows(Func<DbConnection> connect, bool isPostgres)
{
    internal const string CommonTag = "common";
    internal const string RareTag = "rare";

    private const string Original = "original";
    private static readonly DateTimeOffset Origin = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private string _startedAt = "";
    private int _sagas;

    internal static CopiedRows Of(SqliteBench bench)
        => new(() => new SqliteConnection($"Data Source={bench.Ours};Pooling=false"), isPostgres: false);

    internal static CopiedRows Of(PostgresBench bench)
        => new(() => new NpgsqlConnection($"{bench.Ours};Search Path=actors"), isPostgres: true);

    internal static DateTimeOffset StartOf(int saga) => Origin.AddSeconds(saga);

    internal async Task WriteOriginalsAsync(BenchSilo silo, CancellationToken cancellationToken)
    {
        var put = new Document.Put(JsonSerializer.SerializeToElement(new { text = new string('x', 200) }));
        await silo.Client.Entities.Get<Document>(Original).ExecuteAsync(put, cancellationToken: cancellationToken);
        var saga = await silo.Client.Sagas.StartAsync<ThreeSteps>(Original, new Job(0), null, cancellationToken);
        await saga.ResultAsync(cancellationToken);
        var row = await silo.Store.ReadAsync(RecordKey.Create("saga/three-steps", Original), cancellationToken);
        using var state = JsonDocument.Parse(row.Record!.State);
        _startedAt = state.RootElement.GetProperty("startedAt").GetString()!;
    }

    /// <summary>No silo may use the store meanwhile.</summary>
    internal async Task GrowAsync(int records, CancellationToken cancellationToken)
    {
        var sagas = records / 3;
        if (sagas == _sagas) return;
        string[] statements = isPostgres ? Postgres(sagas) : Sqlite(sagas);
        await using var connection = connect();
        await connection.OpenAsync(cancellationToken);
        foreach (var sql in statements)
        {
            await using var command = connection.CreateCommand();
            command.CommandText = sql;
            command.CommandTimeout = 0;
            await command.ExecuteNonQueryAsync(cancellationToken);
        }

        _sagas = sagas;
    }

    private string[] Sqlite(int sagas)
    {
        var time = $"strftime('%Y-%m-%dT%H:%M:%SZ', {Origin.ToUnixTimeSeconds()} + n, 'unixepoch')";
        return
        [
            "pragma synchronous = off; pragma journal_mode = off; pragma cache_size = -500000",
            Copy("entity/document", "", _sagas * 2, sagas * 2, "state", "0"),
            Copy("saga/three-steps", "tag:", _sagas, sagas, State(time), Start),
        ];

        static string Copy(string kind, string tag, int from, int until, string state, string start) =>
            $"""
            with recursive numbers (n) as (select {from} union all select n + 1 from numbers where n + 1 < {until})
            insert into record (kind, key, slot, version, state, status, tags, updated_at, start)
            select kind, printf('%08d', n), slot, version, {state}, status,
                case when {IsRare} then '["{tag}{CommonTag}","{tag}{RareTag}"]' else '["{tag}{CommonTag}"]' end, updated_at, {start}
            from record cross join numbers where kind = '{kind}' and key = '{Original}'
            """;
    }

    private string[] Postgres(int sagas)
    {
        var time = $"to_char(timestamp '{Origin.Year}-01-01' + n * interval '1 s', 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"')";
        return
        [
            // The tags are copied in the same statement, because a trigger for each row would take most of the run.
            "set session_replication_role = replica; set maintenance_work_mem = '256MB'",
            Copy("entity/document", "", _sagas * 2, sagas * 2, "state", "0"),
            Copy("saga/three-steps", "tag:", _sagas, sagas, State(time), Start),
            "vacuum analyze",
            "checkpoint",
        ];

        static string Copy(string kind, string tag, int from, int until, string state, string start) =>
            $$"""
            with copied as (
                insert into record (kind, key, slot, version, state, status, tags, updated_at, start)
                select kind, lpad(n::text, 8, '0'), slot, version, {{state}}, status,
                    case when {{IsRare}} then '{{{tag}}{{CommonTag}},{{tag}}{{RareTag}}}' else '{{{tag}}{{CommonTag}}}' end::text[],
                    updated_at, {{start}}
                from record, generate_series({{from}}::bigint, {{until - 1}}) n where kind = '{{kind}}' and key = '{{Original}}'
                returning kind, key, tags)
            insert into record_tag select unnest(tags), kind, key from copied
            """;
    }

    private static string IsRare => $"n % 100 = 0 and n < {PageLines.SmallStore / 3}";

    private static string Start => $"{Origin.UtcTicks} + n * {TimeSpan.TicksPerSecond}";

    private string State(string time) => $"""replace(state, '"startedAt":"{_startedAt}"', '"startedAt":"' || {time} || '"')""";
}
