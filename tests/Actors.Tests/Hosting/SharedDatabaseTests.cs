using Actors.Entities.Counters;
using Actors.Testing;
using Actors.Tests.Storage;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Hosting;

/// <summary>Actors has its tables in the database of the application.</summary>
[SecondTier]
public sealed class SharedDatabaseTests(SharedPostgres postgres)
{
    [Fact]
    public async Task A_service_before_Actors_creates_the_database()
    {
        var existing = await postgres.CreateDatabaseAsync(Cancel);
        var name = $"late_{Guid.NewGuid():N}";
        var builder = CreateCluster(new NpgsqlConnectionStringBuilder(existing) { Database = name }.ConnectionString);
        builder.Services.AddHostedService(_ => new Preparation(() => SqlAsync(existing, $"create database {name}")));
        builder.AddActorsServer();

        Assert.Equal(1, await AddOneAsync(builder));
    }

    private static WebApplicationBuilder CreateCluster(string database)
    {
        var builder = WebApplication.CreateBuilder(
        [
            "--urls=http://127.0.0.1:0",
            "--Actors:Http:DrainSeconds=0",
            "--Actors:Clustering:Provider=Postgres",
            $"--Actors:Silo:Port={LoopbackPorts.Next()}",
            $"--Actors:Silo:GatewayPort={LoopbackPorts.Next()}",
            $"--ConnectionStrings:actors_postgres={database}",
        ]);
        builder.Logging.ClearProviders();
        return builder;
    }

    private static async Task<long> AddOneAsync(WebApplicationBuilder builder)
    {
        await using var node = builder.Build();
        await node.StartOrDisposeAsync(Cancel);
        var counter = node.Services.GetRequiredService<ActorsClient>().Entities.Get<Counter>("a");
        var reply = await counter.ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);
        await node.StopAsync(Cancel);
        return reply.Value;
    }

    private sealed class Preparation(Func<Task> prepare) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => prepare();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
