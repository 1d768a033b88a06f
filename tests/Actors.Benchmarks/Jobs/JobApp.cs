using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Actors.Benchmarks.Locking;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Jobs;

/// <summary>One of the applications in Actors.Benchmarks.Apps, as a process.</summary>
/// <param name="name">Its name in the tables.</param>
/// <param name="program">The path of its assembly.</param>
internal sealed partial class JobApp(string name, string program) : ServerProcess("app")
{
    internal const string OnSqlite = "Actors-SQLite";
    internal const string WithOutbox = "Actors-Outbox";

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMinutes(15) };
    private readonly Dictionary<string, string> _variables = [];
    private PostgresServer? _postgres;
    private int _starts;

    internal string Name => name;

    /// <summary>Null if its store is PostgreSQL.</summary>
    internal string? SqlitePath => name is OnSqlite ? Path.Combine(Folder, "actors.db") : null;

    protected override IReadOnlyDictionary<string, string> Variables => _variables;

    internal static JobApp With(string library)
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var project = library is OnSqlite or WithOutbox ? "WithActorsVariants" : $"With{library}";
        return new JobApp(library, Path.Combine(output.Parent!.Parent!.FullName, project, output.Name, $"{project}.dll"));
    }

    /// <summary>Another build of the application with Actors.</summary>
    internal static JobApp In(string folder)
        => new(new DirectoryInfo(folder).Name, Path.GetFullPath(Path.Combine(folder, "WithActors.dll")));

    /// <param name="postgres">Its database server.</param>
    /// <param name="backlogCase">The case of a line about backlogs, or null.</param>
    internal void Configure(PostgresServer postgres, string? backlogCase)
    {
        _postgres = postgres;
        if (backlogCase is not null) _variables["Backlog"] = backlogCase;
        _variables["ASPNETCORE_URLS"] = $"http://127.0.0.1:{Port}";
        _variables["Actors__Silo__Port"] = $"{LoopbackPorts.Next()}";
        _variables["Actors__Silo__GatewayPort"] = $"{LoopbackPorts.Next()}";
        _variables["ConnectionStrings__postgres"] = postgres.ConnectionString;
        if (SqlitePath is { } path) _variables["ConnectionStrings__sqlite"] = path;
    }

    /// <summary>Starts it once, so that later starts find its tables.</summary>
    internal async Task PrepareAsync(PostgresServer postgres, CancellationToken cancellationToken)
    {
        Configure(postgres, backlogCase: null);
        await TimeStartAsync(cancellationToken);
        await StopAsync(cancellationToken);
    }

    /// <summary>Starts it, and leaves it running.</summary>
    internal async Task<AppStart> TimeStartAsync(CancellationToken cancellationToken)
    {
        _starts++;
        var launched = DateTimeOffset.UtcNow;
        await StartAsync(cancellationToken);
        var line = StartedLine().Matches(Output)[^1];
        return new AppStart(SecondsTo("ready"), SecondsTo("job"));

        double SecondsTo(string group)
            => TimeSpan.FromTicks(long.Parse(line.Groups[group].Value, CultureInfo.InvariantCulture) - launched.UtcTicks).TotalSeconds;
    }

    /// <summary>Returns the processor time of the application and of PostgreSQL during some work, and the allocations.</summary>
    internal async Task<AppCost> MeterAsync(Func<Task> work)
    {
        var allocated = await ReadAllocatedAsync();
        var meter = ProcessorMeter.Start([("app", this), ("database", _postgres!)]);
        await work();
        var seconds = meter.Read().ToDictionary();
        return new AppCost(seconds["app"], seconds["database"], await ReadAllocatedAsync() - allocated);
    }

    internal async Task<JobRound> LoadAsync(int callers, TimeSpan length, CancellationToken cancellationToken)
    {
        using var response = await PostAsync($"load/{callers}/{(int)length.TotalMilliseconds}", cancellationToken);
        return (await response.Content.ReadFromJsonAsync<JobRound>(cancellationToken))!;
    }

    /// <summary>Lets it store a job, a timer or a saga, and returns its id.</summary>
    internal async Task<Guid> StoreAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        var id = Guid.NewGuid();
        using var response = await PostAsync($"store/{id}/{(int)delay.TotalMilliseconds}", cancellationToken);
        return id;
    }

    /// <summary>Returns its "arrivals", or the bytes of its live "heap".</summary>
    internal Task<long> ReadAsync(string figure, CancellationToken cancellationToken)
        => _http.GetFromJsonAsync<long>(AddressOf(figure), cancellationToken);

    protected override IReadOnlyList<string> Command() => ["dotnet", program];

    // Requests would take processor time from the start that is measured.
    protected override Task<bool> AnswersAsync(CancellationToken cancellationToken)
        => Task.FromResult(StartedLine().Count(Output) == _starts);

    private Uri AddressOf(string path) => new($"http://127.0.0.1:{Port}/{path}");

    // The build of an older commit lacks the endpoint.
    private async Task<double> ReadAllocatedAsync()
    {
        using var response = await _http.GetAsync(AddressOf("allocated"));
        if (response.StatusCode is HttpStatusCode.NotFound) return double.NaN;
        return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<long>();
    }

    private async Task<HttpResponseMessage> PostAsync(string path, CancellationToken cancellationToken)
    {
        var response = await _http.PostAsync(AddressOf(path), content: null, cancellationToken);
        if (response.IsSuccessStatusCode) return response;
        response.Dispose();
        throw new InvalidOperationException($"{name} has failed:\n{Output}");
    }

    [GeneratedRegex(@"started (?<ready>\d+) (?<job>\d+)")]
    private static partial Regex StartedLine();
}

/// <summary>Seconds from the start of the process.</summary>
internal sealed record AppStart(double Ready, double FirstJob);

/// <summary>Seconds of processor time, and the bytes that the application has allocated.</summary>
internal sealed record AppCost(double App, double Database, double AllocatedBytes);

/// <summary>What an application reports about a span of load.</summary>
internal sealed record JobRound(double Rate, TimeSpan P50, TimeSpan P99, int Jobs, long Compilations);
