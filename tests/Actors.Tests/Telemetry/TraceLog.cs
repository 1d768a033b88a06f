using System.Collections.Concurrent;
using System.Diagnostics;

namespace Actors.Tests.Telemetry;

/// <summary>Records the traces of its own requests, and those that link to them. Other tests run in this process too.</summary>
internal sealed class TraceLog : IDisposable
{
    private readonly ConcurrentDictionary<ActivityTraceId, bool> _traces = [];
    private readonly ActivityListener _listener;

    /// <param name="library">A further source to record.</param>
    internal TraceLog(string? library = null)
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name.StartsWith("Actors.", StringComparison.Ordinal)
                || source.Name == "Microsoft.Orleans.Application"
                || source.Name == library,
            Sample = Sample,
            ActivityStopped = span =>
            {
                if (_traces.ContainsKey(span.TraceId)) Spans.Enqueue(span);
            },
        };
        ActivitySource.AddActivityListener(_listener);
    }

    internal ConcurrentQueue<Activity> Spans { get; } = [];

    public void Dispose() => _listener.Dispose();

    /// <summary>Runs a request in a new trace.</summary>
    internal async Task<ActivityTraceId> RunAsync(Func<Task> request)
    {
        using var span = new Activity("request") { ActivityTraceFlags = ActivityTraceFlags.Recorded };
        _traces[span.Start().TraceId] = true;
        await request();
        return span.TraceId;
    }

    private ActivitySamplingResult Sample(ref ActivityCreationOptions<ActivityContext> options)
    {
        if (options.Links?.Any(link => _traces.ContainsKey(link.Context.TraceId)) is true) _traces[options.TraceId] = true;
        else if (!_traces.ContainsKey(options.Parent.TraceId)) return ActivitySamplingResult.None;
        return ActivitySamplingResult.AllDataAndRecorded;
    }
}
