var builder = DistributedApplication.CreateBuilder(args);
var actors = builder.AddActorsServer<Projects.Actors_Silo>("actors", builder.Configuration["Data"] ?? "data")
    .WithEnvironment("Actors__Defaults", "0.6");
builder.AddProject<Projects.Api>("api")
    .WithHttpEndpoint()
    .WithHttpHealthCheck("/readyz")
    .WithActorsReference(actors);
await builder.Build().RunAsync();
