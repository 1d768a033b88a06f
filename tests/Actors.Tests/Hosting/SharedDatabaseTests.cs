using Actors.Entities.Counters;
using Actors.Hosting;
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
    // As Respawn does.
    private const string EmptyAllTables =
        """
        do $$ begin
            execute (select 'truncate ' || string_agg(format('%I.%I', schemaname, tablename), ', ') from pg_tables
                where schemaname like 'actors%');
        end $$
        """;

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

    [Fact]
    public async Task A_test_starts_again_after_all_tables_were_emptied()
    {
        var database = await postgres.CreateDatabaseAsync(Cancel);
        await AddOneAsync(CreateCluster(database).AddActorsServer());

        await SqlAsync(database, EmptyAllTables);

        Assert.Equal(1, await AddOneAsync(CreateCluster(database).AddActorsServer()));
    }

    [Theory]
    [InlineData("truncate actors.meta", "Development")]
    [InlineData(EmptyAllTables, "Production")]
    public async Task Tables_without_their_metadata_are_otherwise_left_alone(string damage, string environment)
    {
        var database = await postgres.CreateDatabaseAsync(Cancel);
        await AddOneAsync(CreateCluster(database).AddActorsServer());
        await SqlAsync(database, damage);

        var builder = CreateCluster(database, $"--environment={environment}", "--Actors:Http:AllowUnauthenticated=true");
        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => AddOneAsync(builder.AddActorsServer()));

        Assert.Contains("'meta' is empty", refusal.Message, StringComparison.Ordinal);
    }

    private static WebApplicationBuilder CreateCluster(string database, params string[] settings)
    {
        var builder = WebApplication.CreateBuilder(
        [
            "--urls=http://127.0.0.1:0",
            "--Actors:Http:DrainSeconds=0",
            "--Actors:Clustering:Provider=Postgres",
            $"--Actors:Silo:Port={LoopbackPorts.Next()}",
            $"--Actors:Silo:GatewayPort={LoopbackPorts.Next()}",
            $"--ConnectionStrings:actors_postgres={database}",
            .. settings,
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
