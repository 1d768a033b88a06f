using System.Collections.Concurrent;
using System.Runtime;
using Actors.Benchmarks.Load;

namespace Actors.Benchmarks.Apps;

/// <summary>What the applications share: callers in their own process, each of which enqueues a job and waits until it has run.</summary>
internal static class JobLoad
{
    /// <summary>Hangfire's default on four cores, and ours.</summary>
    internal const int Workers = 20;

    private static readonly ConcurrentDictionary<Guid, TaskCompletionSource> Waiting = new();
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);

    internal static WebApplicationBuilder CreateBuilder(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        return builder;
    }

    /// <summary>All that a job does.</summary>
    internal static Task ArriveAsync(Guid id)
    {
        BacklogLoad.Arrive();
        Answer(id);
        return BacklogLoad.End;
    }

    /// <summary>Ends the wait of a caller, if there is one.</summary>
    internal static void Answer(Guid id)
    {
        if (Waiting.TryRemove(id, out var caller)) caller.SetResult();
    }

    /// <summary>Starts the application, runs its first job, prints the time of both, and then serves the benchmark.</summary>
    internal static async Task RunAsync(WebApplication app, Func<Guid, Task> enqueue)
    {
        var caller = new Caller(enqueue);
        app.MapPost("/load/{callers}/{milliseconds}", (int callers, int milliseconds) => LoadAsync(caller, callers, milliseconds));
        await app.StartAsync();
        var ready = DateTimeOffset.UtcNow;

        // A first job would wait behind the backlog.
        if (BacklogLoad.Case is null) await caller.CallAsync();
        Console.WriteLine($"started {ready.UtcTicks} {DateTimeOffset.UtcNow.UtcTicks}");
        await app.WaitForShutdownAsync();
    }

    private static async Task<object> LoadAsync(ICaller caller, int callers, int milliseconds)
    {
        var compiled = JitInfo.GetCompiledMethodCount();
        var phase = await Phase.RunAsync([.. Enumerable.Repeat(caller, callers)], TimeSpan.FromMilliseconds(milliseconds));
        var side = Side.Of([phase]);
        return new
        {
            phase.Rate,
            side.P50,
            side.P99,
            Jobs = phase.Latencies.Count,
            Compilations = JitInfo.GetCompiledMethodCount() - compiled,
        };
    }

    private sealed class Caller(Func<Guid, Task> enqueue) : ICaller
    {
        public async Task CallAsync()
        {
            var id = Guid.NewGuid();
            var run = Waiting[id] = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await enqueue(id);
            await run.Task.WaitAsync(WaitMax);
        }
    }
}
