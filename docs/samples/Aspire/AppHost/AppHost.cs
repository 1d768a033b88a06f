var builder = DistributedApplication.CreateBuilder(args);
var actors = builder.AddActorsServer<Projects.Actors_Silo>("actors", builder.Configuration["Data"] ?? "data");
builder.AddProject<Projects.Api>("api")
    .WithHttpEndpoint()
    .WithHttpHealthCheck("/readyz")
    .WithActorsReference(actors);
await builder.Build().RunAsync();
