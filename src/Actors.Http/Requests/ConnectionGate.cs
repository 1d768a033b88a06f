using System.Diagnostics.CodeAnalysis;
using Actors.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Requests;

/// <summary>Counts the open connections of a server that only serves the API. README.md in this folder has the rules.</summary>
/// <param name="max">How many may be open.</param>
/// <param name="logger">Logs a warning when that limit is first reached.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and connections end after the services are disposed.")]
internal sealed partial class ConnectionGate(int max, ILogger<ConnectionGate> logger)
{
    // About a tenth of a second of refusals on a slow core. A call passes through that queue several times.
    private const int PendingWorkMax = 256;

    // For refused requests, health checks and metrics.
    private const int Spare = 4096;

    // An idle silo has about 350 open.
    private const int ReservedFilesMin = 768;
    private const int Least = 64;

    private readonly SemaphoreSlim _places = new(max, max);
    private int _hasWarned;

    internal int KeptMax => max / 4 * 3;

    /// <summary>Whether only the places that are reserved for short requests are left.</summary>
    internal bool IsCrowded => _places.CurrentCount < ReserveOf(max);

    /// <summary>Returns the length of the thread pool's queue.</summary>
    internal Func<long> CountPendingWork { get; init; } = static () => ThreadPool.PendingWorkItemCount;

    /// <summary>Leaves files for the store, the cluster and .NET, which aborts without them.</summary>
    internal static int MaxOf(ActorsHttpOptions http, long openFilesMax)
    {
        var reserved = Math.Max(openFilesMax / 4, ReservedFilesMin);
        return (int)Math.Clamp(openFilesMax - reserved, Least, http.RequestsMax + http.WaitsMax + Spare);
    }

    /// <summary>Lowers the limit of waits to what the open files allow. That also protects a server that has no gate.</summary>
    internal static int WaitsMaxOf(ActorsHttpOptions http, long openFilesMax)
    {
        var connections = MaxOf(http, openFilesMax);
        return Math.Min(http.WaitsMax, connections - ReserveOf(connections));
    }

    /// <summary>HTTP/2 has no such header, and its callers share a connection.</summary>
    internal static void CloseAfterResponse(HttpContext context)
    {
        if (context.Request.Protocol.StartsWith("HTTP/1", StringComparison.Ordinal)) context.Response.Headers.Connection = "close";
    }

    /// <summary>The next request of a refused caller then waits to be accepted, which takes no time from admitted work.</summary>
    internal static void CloseIfBehind(HttpContext context)
    {
        // An application's test may write a problem without services.
        var gate = context.RequestServices?.GetService<ConnectionGate>();
        if (gate?.CountPendingWork() > PendingWorkMax) CloseAfterResponse(context);
    }

    internal Task EnterAsync(CancellationToken cancellationToken)
    {
        var entering = _places.WaitAsync(cancellationToken);
        if (!entering.IsCompleted && Interlocked.Exchange(ref _hasWarned, 1) == 0) LogFull(logger, max);
        return entering;
    }

    internal void Leave() => _places.Release();

    private static int ReserveOf(int connections) => Math.Min(connections / 8, Spare / 2);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The server has {Count} connections, and accepts further ones only when others end. The number follows from "
            + "Actors:Http:RequestsMax, Actors:Http:WaitsMax and the process's limit of open files. This is logged once.")]
    private static partial void LogFull(ILogger logger, int count);
}
