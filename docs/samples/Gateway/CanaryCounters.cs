using System.Collections.Concurrent;
using System.Diagnostics;
using Actors;
using Actors.Entities.Counters;
using Yarp.ReverseProxy.Forwarder;

namespace Gateway;

/// <summary>Counts the responses of a release, and adds them every second to two counters that all gateways share.</summary>
internal sealed partial class CanaryCounters(ActorsClient actors, ILogger<CanaryCounters> logger) : BackgroundService
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, long> _unsent = new();

    internal static string Successes(string release) => $"canary-{Uri.EscapeDataString(release)}-successes";

    internal static string Failures(string release) => $"canary-{Uri.EscapeDataString(release)}-failures";

    internal async Task CountAsync(HttpContext context, RequestDelegate next)
    {
        var started = Stopwatch.GetTimestamp();
        await next(context);
        var release = context.GetReverseProxyFeature().ProxiedDestination?.Model.Config.Metadata?.GetValueOrDefault("Release");
        if (release is null) return;
        if (HasFailed(context, Stopwatch.GetElapsedTime(started)) is not { } failed) return;
        _unsent.AddOrUpdate(failed ? Failures(release) : Successes(release), 1, (_, count) => count + 1);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            // Successes first, so that the guard never sees the failures of a second without its successes.
            foreach (var counter in _unsent.Keys.OrderDescending(StringComparer.Ordinal)) await SendAsync(counter, stoppingToken);
        }
    }

    /// <summary>Returns null if the request says nothing about the release, as when its caller hangs up at once.</summary>
    private static bool? HasFailed(HttpContext context, TimeSpan waited) => context.GetForwarderErrorFeature()?.Error switch
    {
        null => context.Response.StatusCode >= 500,
        ForwarderError.Request or ForwarderError.RequestTimedOut or ForwarderError.RequestBodyDestination => true,
        ForwarderError.ResponseHeaders or ForwarderError.ResponseBodyDestination => true,

        // The callers of a frozen release give up before YARP does.
        ForwarderError.RequestCanceled when waited >= Patience => true,
        _ => null,
    };

    private async Task SendAsync(string counter, CancellationToken cancellationToken)
    {
        _unsent.TryRemove(counter, out var count);
        try
        {
            await actors.Entities.Get<Counter>(counter).ExecuteAsync(new Counter.Add(count), cancellationToken: cancellationToken);
        }
        catch (ActorsException exception)
        {
            LogLost(exception, count, counter);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Count} responses may be missing in the counter '{Counter}'.")]
    private partial void LogLost(Exception exception, long count, string counter);
}
