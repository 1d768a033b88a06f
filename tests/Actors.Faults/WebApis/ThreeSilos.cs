using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Faults.WebApis;

/// <summary>Three silos as processes, on Redis and PostgreSQL, for web APIs that run in the test's process.</summary>
internal sealed class ThreeSilos(RedisServer redis, PostgresServer postgres, Dictionary<string, string> cluster) : IAsyncDisposable
{
    internal IReadOnlyList<NodeProcess> Silos { get; private set; } = [];

    internal static async Task<ThreeSilos> StartAsync(IReadOnlyDictionary<string, string> siloSettings)
    {
        Assert.SkipWhen(ServerBinaries.FindRedis() is null, ServerBinaries.RedisMissing);
        Assert.SkipWhen(ServerBinaries.FindPostgres() is null, ServerBinaries.PostgresMissing);
        var redis = (await RedisServer.TryStartAsync(Cancel))!;
        var postgres = (await PostgresServer.TryStartAsync(Cancel))!;
        var cluster = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
        };
        var settings = new Dictionary<string, string>(cluster.Concat(siloSettings))
        {
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", Cancel),
        };
        var started = new ThreeSilos(redis, postgres, cluster);
        started.Silos = [.. Enumerable.Range(0, 3).Select(_ => NodeProcess.Silo(settings))];
        try
        {
            await Task.WhenAll(started.Silos.Select(silo => silo.StartAsync(Cancel)));
            return started;
        }
        catch
        {
            await started.DisposeAsync();
            throw;
        }
    }

    /// <summary>A web application with the .NET client.</summary>
    internal WebApplicationBuilder CreateWebApi(params string[] settings)
    {
        var builder = WebApplication.CreateBuilder(
            ["--urls=http://127.0.0.1:0", .. cluster.Select(setting => $"--{setting.Key}={setting.Value}"), .. settings]);
        builder.Logging.ClearProviders();
        return builder.AddActorsClient();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in Silos) await silo.DisposeAsync();
        await postgres.DisposeAsync();
        await redis.DisposeAsync();
    }
}
