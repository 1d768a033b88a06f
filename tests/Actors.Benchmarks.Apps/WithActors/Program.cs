using Actors;
using Actors.Benchmarks.Apps;

var builder = JobLoad.CreateBuilder(args);
var postgres = builder.Configuration.GetConnectionString("postgres")!;
builder.AddActorsServer(actors => actors.UseDefaults("0.6").UsePostgres(postgres).UsePostgresClustering(postgres).AddJob<PingJob>());
var app = builder.Build();
await JobLoad.RunAsync(app, id => app.Services.GetRequiredService<ActorsClient>().Jobs.EnqueueAsync(new Ping(id)));
