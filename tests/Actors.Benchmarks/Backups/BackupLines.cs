using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using Actors.Storage;
using Actors.Storage.Sqlite;
using Actors.Tests.Support;
using Microsoft.Data.Sqlite;

namespace Actors.Benchmarks.Backups;

/// <summary>What a backup costs the callers of a silo, and how much memory backup, restore and import need.</summary>
internal sealed class BackupLines(PostgresServer postgres, string scratch, CancellationToken cancellationToken)
{
    private const int Callers = 16;
    private const int Backups = 5;

    private int _names;

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        await using var postgres = await PostgresServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);
        var scratch = Directory.CreateTempSubdirectory("actors-backups-");
        try
        {
            var lines = new BackupLines(postgres, scratch.FullName, cancellationToken);
            Console.WriteLine($"\n| store | longest request without a backup | during {Backups} backups | requests | failed |");
            Console.WriteLine("|---|---:|---:|---:|---:|");
            foreach (var databases in new[] { 0, 1, 2 }) Console.WriteLine(await lines.MeasurePauseAsync(databases, options.Length));

            var large = options.Records ?? 1_000_000;
            var (few, many) = (await lines.MeasureMemoryAsync(large / 10), await lines.MeasureMemoryAsync(large));
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"\n| command | {large / 10:N0} records | {large:N0} |\n|---|---:|---:|"));
            foreach (var (one, other) in few.Zip(many)) Console.WriteLine($"| {one.Name} | {one.Cost} | {other.Cost} |");
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    /// <param name="count">The number of PostgreSQL databases; 0 for SQLite.</param>
    /// <param name="length">The time of the warm-up, and of the phase without a backup.</param>
    private async Task<string> MeasurePauseAsync(int count, TimeSpan length)
    {
        var data = NewPath();
        var provider = count == 0 ? "Sqlite" : "Postgres";
        var settings = new Dictionary<string, string> { ["Actors:Data"] = data, ["Actors:Storage:Provider"] = provider };
        List<string> store = count == 0 ? ["--data", data] : [];
        for (var i = 0; i < count; i++)
        {
            settings[$"Actors:Storage:Databases:{i}"] = await NewDatabaseAsync();
            store.AddRange(["--database", settings[$"Actors:Storage:Databases:{i}"]]);
        }

        await using var silo = await NodeProcess.StartSiloAsync(settings, cancellationToken);
        await LoadAsync(silo.Http, Task.Delay(length * 3, cancellationToken));
        var quiet = await LoadAsync(silo.Http, Task.Delay(length * 2, cancellationToken));
        var busy = await LoadAsync(silo.Http, BackUpAsync());
        return string.Create(
            CultureInfo.InvariantCulture,
            $"| {(count == 0 ? "SQLite" : $"PostgreSQL, {count}")} | {quiet.Longest.TotalMilliseconds:0} ms | "
            + $"{busy.Longest.TotalMilliseconds:0} ms | {busy.Requests:N0} | {busy.Failed} |");

        async Task BackUpAsync()
        {
            for (var i = 0; i < Backups; i++) await ActorsCommand.RunAsync(["backup", NewPath(), .. store], cancellationToken);
        }
    }

    /// <summary>Each request is one commit, so no pause of the commits is longer than the longest request.</summary>
    private async Task<(TimeSpan Longest, int Requests, int Failed)> LoadAsync(HttpClient http, Task until)
    {
        var callers = await Task.WhenAll(Enumerable.Range(0, Callers).Select(CallAsync));
        await until;
        return (callers.Max(caller => caller.Longest), callers.Sum(caller => caller.Requests), callers.Sum(caller => caller.Failed));

        async Task<(TimeSpan Longest, int Requests, int Failed)> CallAsync(int caller)
        {
            var (longest, requests, failed) = (TimeSpan.Zero, 0, 0);
            for (; !until.IsCompleted; requests++)
            {
                var started = Stopwatch.GetTimestamp();
                using var response = await http.PostAsJsonAsync(
                    $"/v1/entities/counter/c-{caller}/commands/add", new { amount = 1 }, cancellationToken);
                var time = Stopwatch.GetElapsedTime(started);
                if (time > longest) longest = time;
                if (!response.IsSuccessStatusCode) failed++;

                // At full load, requests would wait for a processor, and hide the pause.
                await Task.Delay(TimeSpan.FromMilliseconds(10), cancellationToken);
            }

            return (longest, requests, failed);
        }
    }

    /// <summary>The same records go from a SQLite backup through an import to a PostgreSQL backup.</summary>
    private async Task<List<(string Name, string Cost)>> MeasureMemoryAsync(int records)
    {
        var (data, restored, file, dump) = (NewPath(), NewPath(), NewPath(), NewPath());
        var (imported, target) = (await NewDatabaseAsync(), await NewDatabaseAsync());
        await SeedAsync(Path.Combine(data, "actors.db"), records);
        (string Name, string[] Arguments)[] commands =
        [
            ("backup, SQLite", ["backup", file, "--data", data]),
            ("restore, SQLite", ["restore", file, "--data", restored]),
            ("import", ["import", Path.Combine(data, "actors.db"), "--database", imported]),
            ("backup, PostgreSQL", ["backup", dump, "--database", imported]),
            ("restore, PostgreSQL", ["restore", dump, "--database", target]),
        ];
        List<(string, string)> costs = [];
        foreach (var (name, arguments) in commands)
        {
            var (time, megabytes) = await ActorsCommand.RunAsync(arguments, cancellationToken);
            costs.Add((name, string.Create(CultureInfo.InvariantCulture, $"{megabytes:0} MiB, {time.TotalSeconds:0.0} s")));
        }

        return costs;
    }

    /// <summary>Records of 200 random characters with one event each. Their keys share one slot.</summary>
    private async Task SeedAsync(string path, int records)
    {
        await using (var database = new SqliteDatabase(new SqliteStorageOptions { Path = path }, TimeProvider.System))
        {
            await database.MigrateAsync(SlotRange.All, cancellationToken);
        }

        await using DbConnection connection = new SqliteConnection($"Data Source={path};Pooling=false");
        await connection.OpenAsync(cancellationToken);
        await using var command = connection.CreateCommand();
        command.CommandText = $$"""
            with recursive numbers (n) as (select 1 union all select n + 1 from numbers where n < {{records}})
            insert into record (kind, key, slot, version, state, status, tags, updated_at)
            select 'entity/document', '{seed}' || n, {{Slots.Of("{seed}")}}, 1, json_object('text', hex(randomblob(100))), '', '[]',
                unixepoch() * 1000000 from numbers;
            insert into event (id, kind, key, version, type, data, at)
                select randomblob(16), kind, key, 1, 'put', '{}', updated_at from record;
            """;
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    private string NewPath() => Path.Combine(scratch, $"{++_names}");

    private Task<string> NewDatabaseAsync() => postgres.CreateDatabaseAsync($"store{++_names}", cancellationToken);
}
