using OpenTelemetry.Metrics;
using Shop;

var start = new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory };
if (!ActorsApplication.TryCreateBuilder(start, out var builder)) return ActorsApplication.CannotStart;
builder.AddActorsServer(actors => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly));
builder.Services.AddSubscriber<SalesCounter>("count-sales", options => options.On<Order, OrderConfirmed>().FromOldest());
builder.UseOrleans(silo => silo.AddActorsStreams("actors", options => options.On("entity/order").FromOldest()));
builder.AddActorsTelemetry().WithMetrics(metrics => metrics.AddPrometheusExporter());
builder.AddOrleansDashboard();
return await builder.RunActorsAsync(app =>
{
    app.MapGet("/orders/{id}/history", (string id, IGrainFactory grains) => grains.GetGrain<IOrderBoard>(id).ReadAsync())
        .RequireActorsRight("entities:read:order/{id}");
    app.MapPrometheusScrapingEndpoint("/metrics");
    app.MapOrleansDashboard();
});
