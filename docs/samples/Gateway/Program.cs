using Gateway;
using Yarp.ReverseProxy.Configuration.ClusterValidators;
using Yarp.ReverseProxy.LoadBalancing;

var builder = WebApplication.CreateBuilder(args);
if (builder.Configuration["Actors:Clustering:Provider"] is null)
{
    // A single node on this machine, which needs neither Redis nor PostgreSQL.
    var port = builder.Configuration.GetValue("NodePort", 30000);
    builder.UseOrleansClient(client => client.UseLocalhostClustering(port, serviceId: "actors", clusterId: "actors"));
}
else
{
    builder.AddActorsClient();
}

builder.AddActorsConfiguration("routes", section: "Proxy");
builder.Services.AddReverseProxy().LoadFromConfig(builder.Configuration.GetSection("Proxy")).AddConfigFilter<RoutesFilter>();
builder.Services.AddSingleton<ILoadBalancingPolicy, WeightedPolicy>();
builder.Services.AddSingleton<IClusterValidator, WeightedPolicy>();
builder.Services.AddHostedService<RequiredRoutes>();
builder.Services.AddLeaderService<CanaryGuard>("canary-guard");
builder.Services.AddSingleton<CanaryCounters>().AddHostedService(services => services.GetRequiredService<CanaryCounters>());

var app = builder.Build();
app.MapReverseProxy(proxy =>
{
    proxy.UseLoadBalancing();
    proxy.Use(app.Services.GetRequiredService<CanaryCounters>().CountAsync);
});
await app.RunAsync();
