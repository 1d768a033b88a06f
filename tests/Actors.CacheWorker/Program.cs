using System.Collections.Concurrent;
using Actors;
using Actors.Locks;
using ZiggyCreatures.Caching.Fusion;

var builder = WebApplication.CreateBuilder(args);
if (builder.Configuration.GetValue<int?>("NodePort") is { } port)
{
    builder.UseOrleansClient(client => client.UseLocalhostClustering(port, serviceId: "actors", clusterId: "actors"));
}
else
{
    builder.AddActorsClient();
}

builder.Services.AddStackExchangeRedisCache(redis => redis.Configuration = builder.Configuration.GetConnectionString("cache"));
builder.Services.AddFusionCache()
    .WithSystemTextJsonSerializer()
    .WithRegisteredDistributedCache()
    .WithActorsDistributedLocker(maxHold: TimeSpan.FromMinutes(5));

var app = builder.Build();
var computed = new ConcurrentQueue<string>();
var gates = new ConcurrentDictionary<string, TaskCompletionSource>();

app.MapGet("/reports/{id}", (string id, IFusionCache cache) =>
    cache.GetOrSetAsync($"reports/{id}", cancel => ComputeReportAsync(id, cancel), TimeSpan.FromMinutes(10)));

app.MapGet("/reports/{id}/computations", (string id) => computed.Count(report => report == id));
app.MapPost("/reports/{id}/finish", (string id) => GateOf(id).TrySetResult());
app.MapGet("/waiting", async (ActorsClient actors) =>
{
    var waiting = 0;
    foreach (var listed in (await actors.Locks.ListAsync(new ListLocks { Prefix = "fusion-cache:" })).Items)
    {
        waiting += (await actors.Locks.DescribeAsync(listed.Name)).Waiting ?? 0;
    }

    return waiting;
});
await app.RunAsync();

async Task<string> ComputeReportAsync(string id, CancellationToken cancel)
{
    computed.Enqueue(id);
    await GateOf(id).Task.WaitAsync(cancel);
    return $"{id} by {Environment.ProcessId}";
}

TaskCompletionSource GateOf(string id) => gates.GetOrAdd(id, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));
