using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Text.Json;
using Actors.Tests.Support;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Actors.Faults.Jobs;

/// <summary>Silos with the application of <c>Actors.Faults.BacklogApp</c>, each on a heap of 256 MB.</summary>
internal sealed class BacklogCluster(BacklogLimits limits) : IAsyncDisposable
{
    internal static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private const string App = "Actors.Faults.BacklogApp";

    private readonly TempFolder _folder = new();
    private readonly List<ServerProcess> _servers = [];
    private readonly ConcurrentDictionary<long, long> _kills = [];
    private string? _postgresBooks;
    private volatile NodeProcess? _frozen;
    private int _turn;

    internal BacklogLimits Limits => limits;

    internal List<NodeProcess> Silos { get; } = [];

    /// <summary>When processes were frozen, by their ids.</summary>
    internal Dictionary<long, long> Freezes { get; } = [];

    /// <summary>Starts silos of this build, or of the one in that folder.</summary>
    internal async Task StartOnPostgresAsync(string? otherBuild = null, int silos = 3)
    {
        Assert.SkipWhen(ServerBinaries.FindRedis() is null, ServerBinaries.RedisMissing);
        Assert.SkipWhen(ServerBinaries.FindPostgres() is null, ServerBinaries.PostgresMissing);
        var redis = (await RedisServer.TryStartAsync(Cancel))!;
        _servers.Add(redis);
        var postgres = (await PostgresServer.TryStartAsync(Cancel))!;
        _servers.Add(postgres);
        _postgresBooks = await postgres.CreateDatabaseAsync("books", Cancel);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", Cancel),

            // The server has 200 connections for all silos.
            ["Backlog:Postgres"] = $"{_postgresBooks};Maximum Pool Size=20;Timeout=120",
        };
        for (var i = 0; i < silos; i++) AddSilo(settings).OtherBuild = otherBuild;
        await StartAsync();
    }

    internal Task StartOnSqliteAsync()
    {
        AddSilo(new() { ["Actors:Data"] = _folder.Combine("data") });
        return StartAsync();
    }

    /// <summary>While it is set, the jobs of the class <c>phased</c> stay in the phase that their id names.</summary>
    internal void KeepPhases(bool keeps)
    {
        if (keeps) File.WriteAllText(_folder.Combine("keep-phases"), "");
        else File.Delete(_folder.Combine("keep-phases"));
    }

    /// <summary>Makes each job take two seconds, until <see cref="ReleaseBrake"/>.</summary>
    internal void Brake() => File.WriteAllText(_folder.Combine("brake"), "");

    internal void ReleaseBrake() => File.Delete(_folder.Combine("brake"));

    /// <summary>Kills a silo while it runs a job.</summary>
    internal async Task KillAsync(NodeProcess silo)
    {
        await BrakeJobOfAsync(silo);
        Kill(silo);
        ReleaseBrake();
    }

    internal void Kill(NodeProcess silo)
    {
        var process = silo.ProcessId;
        silo.Kill();
        _kills[process] = Stopwatch.GetTimestamp();
    }

    /// <summary>Freezes a silo while it runs a job, until the others have declared it dead. It then wakes, and ends by itself.</summary>
    internal async Task FreezeAsync(NodeProcess silo)
    {
        await BrakeJobOfAsync(silo);
        _frozen = silo;
        await silo.FreezeAsync(Cancel);
        Freezes[silo.ProcessId] = Stopwatch.GetTimestamp();
        ReleaseBrake();

        await Eventually.HoldsAsync(async () => await CountActiveSilosAsync() < Silos.Count, "the frozen silo is declared dead", Patience);
        await silo.ThawAsync(Cancel);
        await Eventually.HoldsAsync(() => silo.HasEnded, "the silo that was declared dead has ended", Patience);
        Kill(silo);
        _frozen = null;
    }

    /// <summary>Sends an idempotent request to the silos in turn, until one of them serves it.</summary>
    internal async Task<JsonElement> CallAsync(HttpMethod method, string path, object? body = null, params (string, string)[] headers)
    {
        var answer = await Eventually.ReadAsync(TrySendAsync, served => served is not null, $"a silo serves {method} {path}", Patience);
        return answer!.Value;

        async Task<JsonElement?> TrySendAsync()
        {
            var silo = Silos[Interlocked.Increment(ref _turn) % Silos.Count];
            if (silo == _frozen) return null;

            try
            {
                var (status, json) = await silo.Http.SendAsync(method, path, body, headers);
                if ((int)status is 429 or 503 or 504) return null;

                Assert.True((int)status is >= 200 and < 300, $"{method} {path} answered {(int)status}: {json}\n{TailOf(silo)}");
                return json;
            }
            catch (HttpRequestException)
            {
                // Only a silo that the test has ended may be away.
                AssertNoneHasEnded();
                return null;
            }
        }
    }

    /// <summary>A silo ends by itself if its heap is full, or if the others have declared it dead.</summary>
    internal void AssertNoneHasEnded()
    {
        if (Silos.Find(silo => silo != _frozen && silo.HasEnded) is { } ended) Assert.Fail($"A silo has ended by itself:\n{TailOf(ended)}");
    }

    internal async Task<long> CountAsync(string name, string status)
        => (await CallAsync(HttpMethod.Get, $"/v1/jobs/count?name={name}&status={status}")).Number("count");

    /// <summary>About how many rows the books have. It is cheap enough to be polled, but includes rows that were rolled back.</summary>
    internal async Task<long> EstimateRowsAsync()
        => (await QueryAsync("""select coalesce(max("Id"), 0) from books""", row => row.GetInt64(0))).Single();

    internal Task<List<BacklogJob>> ReadBooksAsync() => QueryAsync(
        """select "Name", "Job", "Tenant" from books""", row => new BacklogJob(row.GetString(0), row.GetString(1), row.GetString(2)));

    internal Journals ReadJournals() => Journals.Read(_folder.Path, _kills);

    public async ValueTask DisposeAsync()
    {
        try
        {
            await Task.WhenAll(Silos.Select(async silo => await silo.DisposeAsync()));
        }
        finally
        {
            foreach (var server in _servers) await server.DisposeAsync();
            _folder.Dispose();
        }
    }

    private static string TailOf(NodeProcess silo) => string.Join('\n', silo.Output.Split('\n').TakeLast(40));

    /// <summary>Without the brake, a fault could fall between two short jobs.</summary>
    private Task BrakeJobOfAsync(NodeProcess silo)
    {
        var process = silo.ProcessId;
        Brake();
        var brakedAt = Stopwatch.GetTimestamp();
        return Eventually.HoldsAsync(() => ReadJournals().Attempts.Exists(IsBraked), "the silo runs a job", Patience);

        bool IsBraked(Attempt attempt) => attempt.Process.Id == process && attempt.Begin > brakedAt && attempt.Job.Name != "probe";
    }

    private async Task<int> CountActiveSilosAsync()
    {
        var silos = (await CallAsync(HttpMethod.Get, "/v1/cluster")).GetProperty("silos");
        return silos.EnumerateArray().Count(silo => silo.Text("status") == "active");
    }

    private NodeProcess AddSilo(Dictionary<string, string> settings)
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var silo = NodeProcess.Silo(settings);
        silo.Set("DOTNET_STARTUP_HOOKS", Path.Combine(output.Parent!.Parent!.FullName, App, output.Name, $"{App}.dll"));
        silo.Set("ASPNETCORE_HOSTINGSTARTUPASSEMBLIES", App);
        silo.Set("DOTNET_GCHeapHardLimit", $"{256 << 20:x}");
        silo.Set("Logging:LogLevel:Microsoft.EntityFrameworkCore", "Warning");
        silo.Set("Backlog:Folder", _folder.Path);
        silo.Set("Backlog:Slots", $"{limits.Slots}");
        silo.Set("Backlog:Rate", $"{limits.Rate}");
        silo.Set("Backlog:Hold", $"{limits.Hold}");
        Silos.Add(silo);
        return silo;
    }

    private async Task StartAsync()
    {
        await Task.WhenAll(Silos.Select(silo => silo.StartAsync(Cancel)));
        await CallAsync(HttpMethod.Post, "/backlog/books");
    }

    private async Task<DbConnection> OpenAsync(string? postgres, string sqliteFile)
    {
        DbConnection connection = postgres is null
            ? new SqliteConnection($"Data Source={_folder.Combine(sqliteFile)};Pooling=false")
            : new NpgsqlConnection(postgres + PostgresServer.Patient);
        await connection.OpenAsync(Cancel);
        return connection;
    }

    private async Task<List<T>> QueryAsync<T>(string sql, Func<DbDataReader, T> read)
    {
        await using var connection = await OpenAsync(_postgresBooks, sqliteFile: "books.db");
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync(Cancel);
        List<T> rows = [];
        while (await reader.ReadAsync(Cancel)) rows.Add(read(reader));
        return rows;
    }
}
