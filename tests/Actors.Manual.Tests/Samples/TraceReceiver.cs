using System.Collections.Concurrent;
using Actors.Faults.Telemetry;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Actors.Manual.Tests.Samples;

/// <summary>Receives OTLP over gRPC, in the place of Aspire's dashboard.</summary>
internal sealed class TraceReceiver : IAsyncDisposable
{
    // A flag for compression, and the length.
    private const int FrameHeader = 5;

    private readonly ConcurrentQueue<(string TraceId, string Service)> _spans = [];
    private readonly WebApplication _application;

    internal TraceReceiver()
    {
        var builder = WebApplication.CreateSlimBuilder([$"--urls={Url}", "--Kestrel:EndpointDefaults:Protocols=Http2"]);
        builder.Logging.ClearProviders();
        _application = builder.Build();
        _application.MapPost("/{service}/Export", ExportAsync);
    }

    internal string Url { get; } = $"http://127.0.0.1:{FreePorts.Next()}";

    internal Task StartAsync() => _application.StartAsync();

    internal string ServicesOf(string traceId)
        => string.Join(' ', _spans.Where(span => span.TraceId == traceId).Select(span => span.Service).Distinct().Order());

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private async Task ExportAsync(string service, HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        if (service.EndsWith("TraceService", StringComparison.Ordinal)) Keep(new ProtobufFields(body.ToArray().AsMemory(FrameHeader)));
        context.Response.ContentType = "application/grpc";
        await context.Response.Body.WriteAsync(new byte[FrameHeader]);
        context.Response.AppendTrailer("grpc-status", "0");
    }

    private void Keep(ProtobufFields request)
    {
        foreach (var resource in request.Messages(1))
        {
            var name = resource.Messages(1).Single().Messages(1).Single(attribute => attribute.Text(1) == "service.name");
            var spans = resource.Messages(2).SelectMany(scope => scope.Messages(2));
            foreach (var span in spans) _spans.Enqueue((span.Hex(1), name.Messages(2).Single().AnyValue()));
        }
    }
}
