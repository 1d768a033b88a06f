using Actors;
using Actors.Entities.Counters;

var builder = WebApplication.CreateBuilder(args);
builder.UseOrleansClient();
builder.Services.AddActorsClient();
builder.AddActorsTelemetry();
builder.Services.AddHealthChecks().AddActors();

var app = builder.Build();
app.MapHealthChecks("/readyz");
app.MapPost("/visits/{page}", (string page, ActorsClient actors) => actors.Entities.Get<Counter>(page).ExecuteAsync(new Counter.Add(1)));
await app.RunAsync();
