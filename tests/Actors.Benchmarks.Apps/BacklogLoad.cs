namespace Actors.Benchmarks.Apps;

/// <summary>What the applications share for the lines about backlogs. The setting <c>Backlog</c> names the line's case.</summary>
internal static class BacklogLoad
{
    /// <summary>The permits of a limit for each key.</summary>
    internal const int Permits = 2;

    private static readonly TaskCompletionSource Stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private static long _arrivals;

    /// <summary>Null unless the application serves such a line.</summary>
    internal static string? Case { get; } = Environment.GetEnvironmentVariable("Backlog");

    /// <summary>When a job ends. Behind a limit on running jobs, it keeps its place until the application stops.</summary>
    internal static Task End { get; } = Case is "concurrency" or "hold" ? Stopping.Task : Task.CompletedTask;

    /// <summary>Counts a job, a timer or a saga that has run.</summary>
    internal static void Arrive() => Interlocked.Increment(ref _arrivals);

    /// <param name="app">The application.</param>
    /// <param name="store">Stores work under an id, with a delay that can be zero.</param>
    internal static void Map(WebApplication app, Func<Guid, TimeSpan, Task> store)
    {
        if (Case is null) return;
        app.Lifetime.ApplicationStopping.Register(Stopping.SetResult);
        app.MapPost("/store/{id}/{milliseconds}", (Guid id, int milliseconds) => store(id, TimeSpan.FromMilliseconds(milliseconds)));
        app.MapGet("/arrivals", () => Interlocked.Read(ref _arrivals));
        app.MapGet("/heap", () => GC.GetTotalMemory(forceFullCollection: true));
    }
}
