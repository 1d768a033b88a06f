using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Logs;

namespace Actors.Tests.Hosting;

[Collection(nameof(TelemetrySettingsTests))]
public sealed partial class LogExportTests
{
    [Theory]
    [InlineData("/v1/logs", "EXPORTER_OTLP_ENDPOINT=URL")]
    [InlineData("/v1/logs", "EXPORTER_OTLP_ENDPOINT=URL", "EXPORTER_OTLP_HEADERS=invalid", "EXPORTER_OTLP_LOGS_TIMEOUT=soon")]
    [InlineData("/lines", "EXPORTER_OTLP_ENDPOINT=URL", "EXPORTER_OTLP_LOGS_ENDPOINT=URL/lines")]
    [InlineData("/lines abc", "EXPORTER_OTLP_LOGS_ENDPOINT=URL/lines", "EXPORTER_OTLP_LOGS_HEADERS=tenant=abc")]
    [InlineData("", "EXPORTER_OTLP_ENDPOINT=URL", "LOGS_EXPORTER=none")]
    [InlineData("", "EXPORTER_OTLP_TRACES_ENDPOINT=URL/spans")]
    public async Task Logs_go_where_their_variables_say_without_their_scopes(string expected, params string[] variables)
    {
        var received = new ConcurrentBag<(string Where, string Body)>();
        var receiving = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        receiving.Logging.ClearProviders();
        await using var collector = receiving.Build();
        collector.MapPost("/{**path}", async (HttpRequest request) =>
        {
            using var body = new StreamReader(request.Body, Encoding.Latin1);
            received.Add(($"{request.Path} {request.Headers["tenant"]}".Trim(), await body.ReadToEndAsync()));
        });
        await collector.StartAsync(TestContext.Current.CancellationToken);

        string[] all = [.. variables, "EXPORTER_OTLP_PROTOCOL=http/protobuf"];
        var builder = WebApplication.CreateSlimBuilder(
            [.. all.Select(variable => $"--OTEL_{variable.Replace("URL", collector.Urls.Single(), StringComparison.Ordinal)}")]);
        builder.Logging.ClearProviders();
        builder.AddActorsTelemetry();
        await using (var sender = builder.Build())
        {
            using var scope = sender.Logger.BeginScope(new Dictionary<string, object> { ["RequestPath"] = "/hidden-path" });
            LogLate(sender.Logger, "o-7");
            sender.Services.GetService<LoggerProvider>()?.ForceFlush(30_000);
        }

        var withLine = received.Where(post => post.Body.Contains("Order o-7 is late", StringComparison.Ordinal));
        Assert.Equal(expected, string.Join(',', withLine.Select(post => post.Where)));
        Assert.DoesNotContain(received, post => post.Body.Contains("hidden-path", StringComparison.Ordinal));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Order {Order} is late")]
    private static partial void LogLate(ILogger logger, string order);
}
