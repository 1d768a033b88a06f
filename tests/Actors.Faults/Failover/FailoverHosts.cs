using System.Net;
using Actors.Clustering;
using Actors.Faults.Robustness.Bank;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace Actors.Faults.Failover;

/// <summary>How an application gets its silo and its client.</summary>
public enum SiloHosting
{
    /// <summary><c>AddActorsServer</c> and <c>builder.AddActorsClient</c>.</summary>
    Server,

    /// <summary><c>UseOrleans</c> with <c>silo.AddActors</c>, and <c>UseOrleansClient</c>. No timeout is set.</summary>
    Own,
}

/// <summary>The processes of the failover tests. Each puts load on the cluster, and reports it at <c>/load</c>.</summary>
internal static class FailoverHosts
{
    internal const string SiloArgument = "failover-silo";
    internal const string ClientArgument = "failover-client";

    internal static Task<int> RunSiloAsync(SiloHosting hosting)
    {
        var builder = WebApplication.CreateBuilder();
        if (hosting == SiloHosting.Server) builder.AddActorsServer(AddApp);
        else builder.UseOrleans(silo => AddOwnSilo(silo, builder.Configuration));
        builder.Services.AddLeaderService<Billing>("billing");
        return RunAsync(builder, hasApi: hosting == SiloHosting.Server);
    }

    internal static Task<int> RunClientAsync(SiloHosting hosting)
    {
        var builder = WebApplication.CreateBuilder();
        if (hosting == SiloHosting.Server) builder.AddActorsClient();
        else builder.UseOrleansClient(client => AddOwnClient(client, builder.Configuration)).Services.AddActorsClient();
        return RunAsync(builder, hasApi: false);
    }

    private static void AddApp(ActorsBuilder actors) => actors.AddEntity<Account>().AddSaga<Pause>().AddJob<Chore>();

    private static async Task<int> RunAsync(WebApplicationBuilder builder, bool hasApi)
    {
        builder.Services.AddSingleton<FailoverLoad>().AddHostedService(provider => provider.GetRequiredService<FailoverLoad>());
        if (hasApi) return await builder.RunActorsAsync(Map);

        var app = builder.Build();
        app.MapGet("/readyz", () => "ready");
        Map(app);
        await app.RunAsync(builder.Configuration["Failover:Url"]);
        return 0;
    }

    private static void Map(WebApplication app)
    {
        app.MapPost("/load", (FailoverLoad load) => load.TakeAsync());
        app.MapPost("/import", (int seconds, bool blocks) => Import(TimeSpan.FromSeconds(seconds), blocks));
    }

    /// <summary>A parallel loop without options takes every thread that the pool adds.</summary>
    private static void Import(TimeSpan duration, bool blocks)
    {
        var end = Environment.TickCount64 + (long)duration.TotalMilliseconds;
        Parallel.ForEach(Enumerable.Range(0, 10_000_000).ToList(), (_, loop) =>
        {
            if (Environment.TickCount64 > end) loop.Stop();
            else if (blocks) Thread.Sleep(400);
            else Thread.SpinWait(100_000);
        });
    }

    private static void AddOwnSilo(ISiloBuilder silo, IConfiguration settings)
    {
        // Before the membership, because the order must not matter.
        silo.AddActors(actors => AddApp(actors.UsePostgres(settings["Failover:Postgres"]!)));
        silo.ConfigureEndpoints(IPAddress.Parse(settings["Failover:Address"]!), 11111, 30000).Configure<ClusterOptions>(Name);
        if (settings["Failover:Redis"] is { } redis) silo.UseRedisClustering(redis);
        else silo.UseAdoNetClustering(table => (table.Invariant, table.ConnectionString) = ("Npgsql", TableAddress(settings)));
    }

    private static void AddOwnClient(IClientBuilder client, IConfiguration settings)
    {
        client.Configure<ClusterOptions>(Name);
        if (settings["Failover:Redis"] is { } redis) client.UseRedisClustering(redis);
        else client.UseAdoNetClustering(table => (table.Invariant, table.ConnectionString) = ("Npgsql", TableAddress(settings)));
    }

    private static void Name(ClusterOptions cluster) => (cluster.ClusterId, cluster.ServiceId) = ("own", "own");

    // Orleans' package has no schema, so its provider gets ours.
    private static string TableAddress(IConfiguration settings)
        => $"{settings["Failover:Postgres"]};Search Path={PostgresMembershipSchema.Name}";
}
