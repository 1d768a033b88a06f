using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using Actors.Benchmarks.Load;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Nodes;

/// <summary>A build of the silo that is started again and again on its own database.</summary>
/// <param name="build">Its folder; null for this build.</param>
/// <param name="postgres">The server.</param>
internal sealed class ColdSide(string? build, PostgresServer postgres) : IAsyncDisposable
{
    private const int Callers = 64;
    private const int CountersPerCaller = 4;
    private const int PhasesBeforeWarm = 6;

    private readonly NodeProcess _silo = NodeProcess.Silo(new Dictionary<string, string> { ["Actors:Storage:Provider"] = "Postgres" });
    private readonly string _database = $"cold_{Guid.NewGuid():N}";
    private long _added;

    internal string Name => build is null ? "this build" : new DirectoryInfo(build).Name;

    /// <summary>Fills the store, as if a new silo replaced another. This also warms up the callers.</summary>
    internal async Task PrepareAsync(TimeSpan length, CancellationToken cancellationToken)
    {
        _silo.OtherBuild = build is null ? null : Path.GetFullPath(build);
        _silo.Set("ConnectionStrings:actors-postgres", await postgres.CreateDatabaseAsync(_database, cancellationToken));
        await _silo.StartAsync(cancellationToken);
        await LoadAsync(length);
        await _silo.StopAsync(cancellationToken);
    }

    internal async Task<ColdStart> MeasureAsync(TimeSpan length, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        await _silo.StartAsync(cancellationToken);
        var ready = Stopwatch.GetElapsedTime(started);
        using var process = Process.GetProcessById(_silo.ProcessId);
        var used = process.TotalProcessorTime;

        var first = await LoadAsync(length);
        await LoadAsync(length * (PhasesBeforeWarm - 1));
        var warm = await LoadAsync(length);
        await _silo.StopAsync(cancellationToken);
        return new ColdStart(ready.TotalSeconds, used.TotalSeconds, first.Rate, warm.Rate);
    }

    /// <exception cref="InvalidOperationException">The database lacks an acknowledged addition, or has one twice.</exception>
    internal async Task VerifyAsync(CancellationToken cancellationToken)
    {
        const string sql = "select sum((state::jsonb -> 'state' ->> 'value')::bigint) from actors.record where kind = 'entity/counter'";
        var stored = long.Parse(await postgres.ScalarAsync(_database, sql, cancellationToken), CultureInfo.InvariantCulture);
        if (stored != _added) throw new InvalidOperationException($"{Name}: {_added} additions were acknowledged, and {stored} stored.");
    }

    public ValueTask DisposeAsync() => _silo.DisposeAsync();

    private Task<Phase> LoadAsync(TimeSpan length)
        => Phase.RunAsync([.. Enumerable.Range(0, Callers).Select(number => new Caller(this, number))], length);

    private async Task AddAsync(string counter)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/v1/entities/counter/{counter}/commands/add");
        request.Headers.Add("Idempotency-Key", Guid.NewGuid().ToString("N"));
        request.Content = JsonContent.Create(new { amount = 1 });
        await request.Content.LoadIntoBufferAsync();
        using var response = await _silo.Http.SendAsync(request);
        if (!response.IsSuccessStatusCode) throw new InvalidOperationException($"{Name}: {await response.Content.ReadAsStringAsync()}");
        Interlocked.Increment(ref _added);
    }

    private sealed class Caller(ColdSide side, int number) : ICaller
    {
        private long _calls;

        public Task CallAsync() => side.AddAsync($"{number}-{_calls++ % CountersPerCaller}");
    }
}
