using Actors;
using Bank;
using OpenTelemetry.Metrics;

var builder = WebApplication.CreateBuilder(args);
builder.AddActorsServer(actors => actors.AddEntity<Account>().AddSaga<Transfer>());
builder.AddActorsTelemetry().WithMetrics(metrics => metrics.AddPrometheusExporter());
return await builder.RunActorsAsync(app =>
{
    app.UseActorsProblems();
    app.MapPrometheusScrapingEndpoint("/metrics");
    app.MapPost("/accounts/{id}/deposits", (string id, Deposit deposit, ActorsClient actors) => actors.Entities.Get<Account>(id).ExecuteAsync(deposit))
        .RequireActorsRight("entities:write:account/{id}");
});
