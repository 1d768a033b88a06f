using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Manual.Tests.Migration;

/// <summary>The examples of "From Orleans" in docs/migration.md. Those that move state are in Actors.Tests/GrainStorage.</summary>
[SecondTier]
public sealed class FromOrleansTests
{
    [Fact]
    public async Task A_silo_of_your_own_keeps_locks_in_SQLite()
    {
        using var folder = new TempFolder();
        await AssertLocksAsync(silo => UseFile(silo, folder.Combine("actors.db")));
    }

    [Fact]
    public Task A_silo_of_your_own_keeps_locks_in_memory() => AssertLocksAsync(UseNoDatabase);

    [Fact]
    public async Task A_client_finds_the_cluster_in_Redis()
    {
        await using var redisServer = await RedisServer.TryStartAsync(Cancel);
        if (redisServer is null) Assert.Skip(ServerBinaries.RedisMissing);
        await using var postgresServer = await PostgresServer.TryStartAsync(Cancel);
        if (postgresServer is null) Assert.Skip(ServerBinaries.PostgresMissing);
        var (redis, postgres) = (redisServer.ConnectionString, postgresServer.ConnectionString);
        var (builder, client) = (CreateBuilder(), CreateBuilder());

        builder.AddActorsServer(actors => actors.UseRedisClustering(redis).UsePostgres(postgres));
        client.AddActorsClient(actors => actors.UseRedisClustering(redis));

        await AssertLocksAsync(builder, client);
    }

    [Fact]
    public async Task A_client_finds_the_cluster_in_PostgreSQL()
    {
        await using var postgresServer = await PostgresServer.TryStartAsync(Cancel);
        if (postgresServer is null) Assert.Skip(ServerBinaries.PostgresMissing);
        var postgres = postgresServer.ConnectionString;
        var (builder, client) = (CreateBuilder(), CreateBuilder());

        builder.AddActorsServer(actors => actors.UsePostgresClustering(postgres).UsePostgres(postgres));
        client.AddActorsClient(actors => actors.UsePostgresClustering(postgres));

        await AssertLocksAsync(builder, client);
    }

    private static void UseFile(ISiloBuilder silo, string path)
    {
        silo.AddActors(actors => actors.UseSqlite(path));  // For a single silo. Needs the package Actors.Storage.Sqlite.
    }

    private static void UseNoDatabase(ISiloBuilder silo)
    {
        silo.AddActors(actors => actors.UseMemory());      // For tests. The state ends with the process.
    }

    private static WebApplicationBuilder CreateBuilder() => WebApplication.CreateBuilder(
    [
        "--urls=http://127.0.0.1:0",
        "--Logging:LogLevel:Default=None",
        $"--Actors:Silo:Port={FreePorts.Next()}",
        $"--Actors:Silo:GatewayPort={FreePorts.Next()}",
    ]);

    private static async Task AssertLocksAsync(Action<ISiloBuilder> addActors)
    {
        var builder = Host.CreateApplicationBuilder(["--Logging:LogLevel:Default=None"]);
        builder.UseOrleans(silo => addActors(silo.UseLocalhostClustering(FreePorts.Next(), FreePorts.Next())));
        builder.Services.AddActorsClient();
        using var host = builder.Build();
        await AssertLocksAsync(host);
    }

    private static async Task AssertLocksAsync(WebApplicationBuilder server, WebApplicationBuilder client)
    {
        await using var silo = server.Build();
        await silo.StartAsync();
        await using var application = client.Build();
        await AssertLocksAsync(application);
        await silo.StopAsync();
    }

    private static async Task AssertLocksAsync(IHost host)
    {
        await host.StartAsync();
        await using (var report = await host.Services.GetRequiredService<ActorsClient>().Locks.AcquireAsync("report"))
        {
            Assert.InRange(report.FencingToken, 1, long.MaxValue);
        }

        await host.StopAsync();
    }
}
