using OpenTelemetry.Metrics;

var start = new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory };
if (!ActorsApplication.TryCreateBuilder(start, out var builder)) return ActorsApplication.CannotStart;
builder.AddActorsClient();
builder.AddActorsHttp();
builder.AddActorsTelemetry().WithMetrics(metrics => metrics.AddPrometheusExporter());

// Start the HTTP server while the client still waits for its silos, so that /livez and /readyz respond.
builder.Services.Configure<HostOptions>(options => options.ServicesStartConcurrently = true);
return await builder.RunActorsAsync(app => app.MapPrometheusScrapingEndpoint("/metrics"));
