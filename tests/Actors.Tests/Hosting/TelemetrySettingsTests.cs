using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using Actors.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Actors.Tests.Hosting;

/// <summary>The standard variables of OpenTelemetry, against a collector of the test's own.</summary>
[Collection(nameof(TelemetrySettingsTests))]
[CollectionDefinition(nameof(TelemetrySettingsTests), DisableParallelization = true)]
public sealed class TelemetrySettingsTests
{
    private const string Request = "Microsoft.AspNetCore.Hosting.HttpRequestIn";

    [Theory]
    [InlineData("/v1/metrics /v1/traces", "EXPORTER_OTLP_ENDPOINT=URL")]
    [InlineData("/v1/metrics /v1/traces", "EXPORTER_OTLP_ENDPOINT=URL", "EXPORTER_OTLP_HEADERS=invalid")]
    [InlineData("/spans", "EXPORTER_OTLP_TRACES_ENDPOINT=URL/spans")]
    [InlineData("/numbers", "EXPORTER_OTLP_METRICS_ENDPOINT=URL/numbers")]
    [InlineData("/spans /v1/metrics", "EXPORTER_OTLP_ENDPOINT=URL", "EXPORTER_OTLP_TRACES_ENDPOINT=URL/spans")]
    [InlineData("/v1/metrics", "EXPORTER_OTLP_ENDPOINT=URL", "TRACES_EXPORTER=none")]
    [InlineData("/v1/traces", "EXPORTER_OTLP_ENDPOINT=URL", "METRICS_EXPORTER=None")]
    public async Task Each_signal_goes_where_its_variables_say(string paths, params string[] variables)
    {
        var received = new ConcurrentBag<string>();
        var receiving = WebApplication.CreateSlimBuilder();
        receiving.Logging.ClearProviders();
        receiving.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using var collector = receiving.Build();
        collector.MapPost("/{**path}", (HttpRequest request) => received.Add(request.Path));
        await collector.StartAsync(TestContext.Current.CancellationToken);

        var builder = WebApplication.CreateSlimBuilder();
        var given = variables.Select(one => one.Replace("URL", collector.Urls.Single(), StringComparison.Ordinal));
        builder.Configuration.AddConfiguration(Variables([.. given, "EXPORTER_OTLP_PROTOCOL=http/protobuf"]));
        builder.AddActorsTelemetry();
        await using (var sender = builder.Build())
        {
            var (traces, metrics) = (sender.Services.GetService<TracerProvider>(), sender.Services.GetRequiredService<MeterProvider>());
            using var source = new ActivitySource("Actors.Test");
            source.StartActivity(Request)?.Dispose();
            traces?.ForceFlush(30_000);
            metrics.ForceFlush(30_000);
        }

        Assert.Equal(paths.Split(' '), received.Distinct().Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("", "", true)]
    [InlineData("always_on", "", true)]
    [InlineData("always_off", "", false)]
    [InlineData("parentbased_traceidratio", "1.0", true)]
    [InlineData("traceidratio", "0", false)]
    public void A_sampler_chooses_among_requests_and_never_traces_background_work(string name, string argument, bool tracesRequests)
    {
        var sampler = RequestSampler.Create(Variables([$"TRACES_SAMPLER={name}", $"TRACES_SAMPLER_ARG={argument}"]), Assert.Fail);
        Assert.Equal(tracesRequests, IsSampled(sampler, Request, default));
        Assert.Equal(tracesRequests, IsSampled(sampler, "commit", Parent(ActivityTraceFlags.Recorded)));
        Assert.Equal(tracesRequests, IsSampled(sampler, "timer", default, new ActivityLink(Parent(ActivityTraceFlags.Recorded))));
        Assert.False(IsSampled(sampler, "sweep", default));
        Assert.False(IsSampled(sampler, "commit", Parent(ActivityTraceFlags.None)));
    }

    [Theory]
    [InlineData("sometimes", "0.1", "OTEL_TRACES_SAMPLER is")]
    [InlineData("traceidratio", "10%", "OTEL_TRACES_SAMPLER_ARG is")]
    public void An_invalid_sampler_is_reported(string name, string argument, string warning)
    {
        List<string> warnings = [];
        RequestSampler.Create(Variables([$"TRACES_SAMPLER={name}", $"TRACES_SAMPLER_ARG={argument}"]), warnings.Add);
        Assert.StartsWith(warning, Assert.Single(warnings), StringComparison.Ordinal);
    }

    private static ActivityContext Parent(ActivityTraceFlags flags)
        => new(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), flags);

    private static bool IsSampled(Sampler sampler, string name, ActivityContext parent, params ActivityLink[] links)
        => sampler.ShouldSample(new(parent, ActivityTraceId.CreateRandom(), name, ActivityKind.Server, links: links)).Decision
            == SamplingDecision.RecordAndSample;

    private static IConfiguration Variables(string[] variables) => new ConfigurationBuilder()
        .AddInMemoryCollection(variables.Select(one => one.Split('=', 2))
            .ToDictionary(pair => $"OTEL_{pair[0]}", string? (pair) => pair[1]))
        .Build();
}
