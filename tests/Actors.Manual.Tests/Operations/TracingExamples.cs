using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Json;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace Actors.Manual.Tests.Operations;

/// <summary>Runs alone, because it would hear the requests and queries of other tests.</summary>
[SecondTier]
[CollectionDefinition(nameof(TracingExamples), DisableParallelization = true)]
[Collection(nameof(TracingExamples))]
public sealed class TracingExamples
{
    [Fact]
    public async Task A_request_is_the_only_trace_of_a_server_on_PostgreSQL()
    {
        await using var database = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(database is null, "PostgreSQL is missing. Install it to run this test.");
        var builder = Applications.CreateBuilder(
            $"--Actors:Silo:Port={FreePorts.Next()}", $"--Actors:Silo:GatewayPort={FreePorts.Next()}");
        builder.AddActorsServer(
            actors => actors.UsePostgres(database.ConnectionString).UsePostgresClustering(database.ConnectionString));

        builder.Services.AddOpenTelemetry()
            .WithTracing(tracing => tracing.AddAspNetCoreInstrumentation().AddActorsInstrumentation())
            .WithMetrics(metrics => metrics.AddActorsInstrumentation());

        var ended = new EndedSpans();
        builder.Services.AddOpenTelemetry().WithTracing(tracing => tracing.AddSource("Npgsql").AddProcessor(ended));
        await using var app = builder.Build();
        app.MapActorsApi();
        await app.StartAsync(Cancel);
        using var http = Applications.ClientOf(app);
        using var reply = await http.PostAsJsonAsync("/v1/entities/counter/hits/commands/add", new { amount = 1 }, Cancel);
        reply.EnsureSuccessStatusCode();
        await app.StopAsync(Cancel);

        var request = Assert.Single(ended.Spans, span => span.Source.Name == "Microsoft.AspNetCore");
        Assert.Contains(ended.Spans, span => span.DisplayName == "commit");
        Assert.Empty(ended.Spans.Where(span => span.TraceId != request.TraceId).Select(span => $"{span.Source.Name} {span.DisplayName}"));
    }

    private sealed class EndedSpans : BaseProcessor<Activity>
    {
        internal ConcurrentQueue<Activity> Spans { get; } = [];

        public override void OnEnd(Activity data) => Spans.Enqueue(data);
    }
}
