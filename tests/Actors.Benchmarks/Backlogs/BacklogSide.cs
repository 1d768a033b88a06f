using System.Diagnostics;
using Actors.Benchmarks.Jobs;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Backlogs;

/// <summary>One application with a new PostgreSQL server, for one row of a table.</summary>
internal sealed class BacklogSide(JobApp app, PostgresServer server, BenchOptions options) : IAsyncDisposable
{
    /// <summary>Long enough to keep the original before it is due. The saga of the application with Actors sleeps as long.</summary>
    internal static readonly TimeSpan Delay = TimeSpan.FromSeconds(5);

    // A library can write a job again right after it has stored it.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(1);

    private readonly BacklogDatabase _database = new(server);

    internal JobApp App => app;

    internal async Task StartAsync(string backlogCase, CancellationToken cancellationToken)
    {
        app.Configure(server, backlogCase);
        await app.TimeStartAsync(cancellationToken);
        await _database.OpenAsync(cancellationToken);
    }

    /// <summary>Lets the application store one piece of work, and starts it again with a backlog of copies, all of which are due.</summary>
    internal async Task RestartWithBacklogAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        var id = await app.StoreAsync(delay, cancellationToken);
        var due = Task.Delay(delay, cancellationToken);
        await Task.Delay(Settling, cancellationToken);
        using var sqlite = app.SqlitePath is { } path ? new SqliteBacklog(path) : null;
        if (sqlite is not null) sqlite.KeepOriginal(id);
        else await _database.KeepOriginalAsync(CopiedTable.Of(app.Name, id), cancellationToken);
        await app.StopAsync(cancellationToken);

        var started = Stopwatch.GetTimestamp();
        if (sqlite is not null) sqlite.Copy(options.Backlog.Size);
        else await _database.CopyAsync(options.Backlog.Size, cancellationToken);
        await Console.Error.WriteLineAsync($"Filled the database of {app.Name} in {Stopwatch.GetElapsedTime(started).TotalSeconds:0} s.");
        await due;
        await app.TimeStartAsync(cancellationToken);
    }

    /// <summary>Does something for the time of the warm-up, and then measures it for the length of a window.</summary>
    internal async Task<BacklogWindow> MeasureAsync(Func<TimeSpan, Task> work, CancellationToken cancellationToken)
    {
        await work(options.Backlog.WarmUp);
        var writesBefore = await _database.ReadWritesAsync(cancellationToken);
        var arrivalsBefore = await app.ReadAsync("arrivals", cancellationToken);
        var started = Stopwatch.GetTimestamp();
        var cost = await app.MeterAsync(() => work(options.Length));
        var arrivals = await app.ReadAsync("arrivals", cancellationToken);
        var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
        var writes = await _database.ReadWritesAsync(cancellationToken);
        return new BacklogWindow
        {
            Rate = (arrivals - arrivalsBefore) / seconds,
            Arrivals = arrivals,
            RowWrites = (writes.Rows - writesBefore.Rows) / seconds,
            LogBytes = (writes.LogBytes - writesBefore.LogBytes) / seconds,
            AllocatedBytes = cost.AllocatedBytes / seconds,
            AppCores = cost.App / seconds,
            DatabaseCores = cost.Database / seconds,
            HeapBytes = await app.ReadAsync("heap", cancellationToken),
        };
    }

    /// <summary>Measures the application while nobody calls it.</summary>
    internal Task<BacklogWindow> WatchAsync(CancellationToken cancellationToken)
        => MeasureAsync(length => Task.Delay(length, cancellationToken), cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await app.DisposeAsync();
        await _database.DisposeAsync();
        await server.DisposeAsync();
    }
}

/// <summary>What an application did in a window.</summary>
internal sealed record BacklogWindow
{
    /// <summary>The jobs, timers or sagas that ran, per second.</summary>
    internal required double Rate { get; init; }

    /// <summary>Those that have run since the application's start.</summary>
    internal required long Arrivals { get; init; }

    /// <summary>Per second.</summary>
    internal required double RowWrites { get; init; }

    /// <summary>Per second.</summary>
    internal required double LogBytes { get; init; }

    /// <summary>Per second.</summary>
    internal required double AllocatedBytes { get; init; }

    internal required double AppCores { get; init; }

    internal required double DatabaseCores { get; init; }

    /// <summary>The live heap at the window's end.</summary>
    internal required long HeapBytes { get; init; }
}
