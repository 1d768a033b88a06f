using Actors.Benchmarks.Apps;

var builder = JobLoad.CreateBuilder(args);
var ports = builder.Configuration.GetSection("Actors:Silo");
builder.UseOrleans(silo => silo.UseLocalhostClustering(ports.GetValue<int>("Port"), ports.GetValue<int>("GatewayPort")));

// The silo has no grains, so its first job runs as soon as it is ready.
await JobLoad.RunAsync(builder.Build(), JobLoad.ArriveAsync);
