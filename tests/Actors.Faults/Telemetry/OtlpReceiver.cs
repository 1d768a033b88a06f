using System.Collections.Concurrent;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Actors.Faults.Telemetry;

/// <summary>A collector of our own: takes OTLP over HTTP, and keeps the spans, the names of histograms, and the log entries.</summary>
internal sealed class OtlpReceiver : IAsyncDisposable
{
    private readonly ConcurrentQueue<Span> _spans = [];
    private readonly ConcurrentQueue<string> _histograms = [];
    private readonly ConcurrentQueue<string> _logEntries = [];
    private readonly WebApplication _application;
    private readonly string _url = $"http://127.0.0.1:{LoopbackPorts.Next()}";

    private OtlpReceiver()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(_url);
        _application = builder.Build();
        _application.MapPost("/v1/traces", TakeAsync);
        _application.MapPost("/v1/metrics", TakeMetricsAsync);
        _application.MapPost("/v1/logs", TakeLogsAsync);
    }

    internal static async Task<OtlpReceiver> StartAsync()
    {
        var receiver = new OtlpReceiver();
        await receiver._application.StartAsync(Cancel);
        return receiver;
    }

    /// <summary>What makes a process send its traces here, soon.</summary>
    internal IReadOnlyDictionary<string, string> Settings => new Dictionary<string, string>
    {
        ["OTEL_EXPORTER_OTLP_ENDPOINT"] = _url,
        ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
        ["OTEL_BSP_SCHEDULE_DELAY"] = "100",
    };

    internal IReadOnlyList<Span> All => [.. _spans];

    internal IReadOnlyList<string> Histograms => [.. _histograms];

    internal IReadOnlyList<string> LogEntries => [.. _logEntries];

    internal IReadOnlyList<Span> Of(string traceId) => [.. _spans.Where(span => span.TraceId == traceId)];

    /// <summary>The spans of a trace, as soon as they are as told; they come from several processes, in any order.</summary>
    internal async Task<IReadOnlyList<Span>> WaitAsync(string traceId, Func<IReadOnlyList<Span>, bool> complete)
    {
        for (var tries = 0; tries < 300 && !complete(Of(traceId)); tries++) await Task.Delay(100, Cancel);
        var spans = Of(traceId);
        Assert.True(complete(spans), $"The trace is not as expected:\n{string.Join('\n', spans)}");
        return spans;
    }

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private static async Task<IEnumerable<ProtobufFields>> ReadResourcesAsync(HttpRequest request)
    {
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body, request.HttpContext.RequestAborted);
        return new ProtobufFields(body.ToArray()).Messages(1);
    }

    // In all three signals, the field 2 of a resource has its scopes, and that of a scope has its items.
    private static async Task<IEnumerable<ProtobufFields>> ReadItemsAsync(HttpRequest request)
        => (await ReadResourcesAsync(request)).SelectMany(resource => resource.Messages(2)).SelectMany(scope => scope.Messages(2));

    private async Task TakeMetricsAsync(HttpRequest request)
    {
        const int histogram = 9;
        foreach (var metric in await ReadItemsAsync(request))
        {
            if (metric.Messages(histogram).Any()) _histograms.Enqueue(metric.Text(1));
        }
    }

    private async Task TakeLogsAsync(HttpRequest request)
    {
        const int body = 5;
        foreach (var text in (await ReadItemsAsync(request)).SelectMany(entry => entry.Messages(body))) _logEntries.Enqueue(text.AnyValue());
    }

    private async Task TakeAsync(HttpRequest request)
    {
        foreach (var resource in await ReadResourcesAsync(request))
        {
            var service = resource.Messages(1).SelectMany(fields => Attributes(fields, 1)).First(one => one.Key == "service.name").Value;
            foreach (var scope in resource.Messages(2))
            {
                var name = scope.Messages(1).First().Text(1);
                foreach (var span in scope.Messages(2))
                {
                    _spans.Enqueue(new Span(
                        service, name, span.Hex(1), span.Hex(2), span.Hex(4), span.Text(5), Attributes(span, 9).ToDictionary(one => one.Key, one => one.Value)));
                }
            }
        }
    }

    private static IEnumerable<KeyValuePair<string, string>> Attributes(ProtobufFields message, int number)
        => message.Messages(number).Select(pair => KeyValuePair.Create(pair.Text(1), pair.Messages(2).First().AnyValue()));
}
