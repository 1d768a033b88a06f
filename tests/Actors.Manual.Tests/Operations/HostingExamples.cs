using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Manual.Tests.Operations;

[SecondTier]
public sealed class HostingExamples : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_cluster_is_configured_in_code()
    {
        await using var database = await StartPostgresAsync();
        await using var members = await RedisServer.TryStartAsync(Cancel);
        Assert.SkipWhen(members is null, "Redis is missing. Install it to run this test.");
        var (postgres, redis) = (database.ConnectionString, members.ConnectionString);
        var builder = CreateSiloBuilder();

        builder.AddActorsServer(actors => actors.UsePostgres(postgres).UseRedisClustering(redis));    // a cluster

        await AssertGrantsLockAsync(builder);
    }

    [Fact]
    public async Task A_single_node_keeps_its_state_in_the_database_of_its_application()
    {
        await using var database = await StartPostgresAsync();
        var builder = Applications.CreateBuilder();
        builder.Configuration["ConnectionStrings:app"] = database.ConnectionString;

        builder.AddActorsServer(actors => actors.UsePostgres(builder.Configuration.GetConnectionString("app")!));

        await AssertGrantsLockAsync(builder);
        Assert.NotEqual("0", await database.ScalarAsync("postgres", "select count(*) from actors.slot_floor", Cancel));
    }

    [Fact]
    public async Task A_single_node_is_configured_in_code()
    {
        var path = _folder.Combine("actors.db");
        var builder = Applications.CreateBuilder();

        builder.AddActorsServer(actors => actors.UseSqlite(path));    // a single node

        await AssertGrantsLockAsync(builder);
    }

    [Fact]
    public async Task A_node_runs_in_memory()
    {
        var builder = Applications.CreateBuilder();

        builder.AddActorsServer(actors => actors.UseMemory());        // nothing survives a restart

        await AssertGrantsLockAsync(builder);
    }

    [Fact]
    public async Task A_callback_gives_the_password()
    {
        await using var database = await StartPostgresAsync();
        await database.ExecuteAsync("create role app login superuser password 'token-1'", Cancel);
        await database.AskForPasswordAsync("app", Cancel);
        var postgres = $"Host=127.0.0.1;Port={database.Port};Username=app;Database=postgres";
        var builder = CreateSiloBuilder();

        builder.AddActorsServer(actors => actors
            .UsePostgres(postgres, options => options.PasswordProvider = GetTokenAsync)
            .UsePostgresClustering(postgres, GetTokenAsync));

        await AssertGrantsLockAsync(builder);

        static ValueTask<string> GetTokenAsync(CancellationToken cancellationToken) => ValueTask.FromResult("token-1");
    }

    [Fact]
    public async Task A_front_end_serves_the_api_of_a_silo()
    {
        await using var database = await StartPostgresAsync();
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Postgres",
            ["Actors:Http:DrainSeconds"] = "0",
            ["ConnectionStrings:actors-postgres"] = database.ConnectionString,
        };
        await using var silo = await ShopNode.StartAsync(settings);
        string[] args = [.. Applications.Arguments, .. settings.Select(setting => $"--{setting.Key}={setting.Value}")];

        await using var app = BuildFrontEnd(args);
        await app.StartAsync();
        using var http = Applications.ClientOf(app);
        var types = await http.GetStringAsync("/v1/entity-types");
        await app.StopAsync();

        Assert.Contains("\"stock\"", types, StringComparison.Ordinal);
    }

    private static WebApplication BuildFrontEnd(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.AddActorsClient();
        builder.AddActorsHttp();

        var app = builder.Build();
        app.MapActors();    // the API, the console, the OpenAPI document, /livez and /readyz
        return app;
    }

    private static WebApplicationBuilder CreateSiloBuilder()
        => Applications.CreateBuilder($"--Actors:Silo:Port={FreePorts.Next()}", $"--Actors:Silo:GatewayPort={FreePorts.Next()}");

    private static async Task<PostgresServer> StartPostgresAsync()
    {
        var server = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(server is null, "PostgreSQL is missing. Install it to run this test.");
        return server;
    }

    private static async Task AssertGrantsLockAsync(WebApplicationBuilder builder)
    {
        await using var app = builder.Build();
        await app.StartAsync();
        await using (var held = await app.Services.GetRequiredService<ActorsClient>().Locks.AcquireAsync("report"))
        {
            Assert.True(held.FencingToken > 0);
        }

        await app.StopAsync();
    }
}
