using Actors.Hosting;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using Orleans.Configuration;

namespace Actors.Tests.GrainStorage;

/// <summary>An application of bare Orleans adds Actors: its grains, and what they had stored, go on.</summary>
public sealed class MoveTests(SharedPostgres postgres)
{
    [Fact]
    [SecondTier]
    public async Task Grains_go_on_with_what_the_previous_provider_kept_until_they_write_or_clear_it()
    {
        var connectionString = await postgres.CreateDatabaseAsync(Cancel);
        await ExecuteAsync(connectionString, await File.ReadAllTextAsync(Path.Combine(Repository.Root, "tests/Actors.Benchmarks/Peers/AdoNetPostgres.sql"), Cancel));
        await RunAsync(silo => AddBefore(silo, connectionString), async carts =>
        {
            foreach (var owner in (string[])["ann", "bob", "eve"]) await carts(owner).AddAsync("apple");
        });

        await RunAsync(silo => AddAfter(silo, connectionString), async carts =>
        {
            foreach (var owner in (string[])["ann", "bob", "eve"]) Assert.Equal("apple", await carts(owner).ItemsAsync());
            await carts("ann").AddAsync("plum");
            await carts("bob").ClearAsync();
            Assert.Equal("", await carts("bob").ItemsAsync());
        });

        await RunAsync(silo => AddAfter(silo, connectionString), async carts =>
        {
            Assert.Equal("apple plum", await carts("ann").ItemsAsync());
            Assert.Equal("", await carts("bob").ItemsAsync());
            Assert.Equal("apple", await carts("eve").ItemsAsync());
            await carts("bob").AddAsync("pear");
            Assert.Equal("pear", await carts("bob").ItemsAsync());
        });

        // The old tables were only read.
        await RunAsync(silo => AddBefore(silo, connectionString), async carts =>
        {
            foreach (var owner in (string[])["ann", "bob", "eve"]) Assert.Equal("apple", await carts(owner).ItemsAsync());
        });
    }

    [Theory]
    [InlineData("old-carts")]
    [InlineData("carts")]
    public async Task A_previous_provider_that_is_missing_is_named_at_the_start(string previous)
    {
        var exception = await Assert.ThrowsAsync<ActorsSetupException>(() => RunAsync(
            silo => silo.AddActors(actors => actors.UseMemory()).AddActorsGrainStorage("carts", previous), _ => Task.CompletedTask));
        Assert.Contains($"AddAdoNetGrainStorage(\"{previous}\"", exception.Message, StringComparison.Ordinal);
    }

    private static void AddBefore(ISiloBuilder silo, string connectionString)
    {
        silo.AddAdoNetGrainStorage("carts", options =>
        {
            options.Invariant = "Npgsql";
            options.ConnectionString = connectionString;
        });
    }

    private static void AddAfter(ISiloBuilder silo, string connectionString)
    {
        silo.AddActors(actors => actors.UsePostgres(connectionString));
        silo.AddAdoNetGrainStorage("old-carts", options =>
        {
            options.Invariant = "Npgsql";
            options.ConnectionString = connectionString;
        });
        silo.AddActorsGrainStorage("carts", previous: "old-carts");
    }

    private static async Task RunAsync(Action<ISiloBuilder> configure, Func<Func<string, ICartGrain>, Task> use)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.UseOrleans(silo =>
        {
            silo.UseLocalhostClustering(LoopbackPorts.Next(), LoopbackPorts.Next());
            silo.Configure<ClusterOptions>(options => options.ServiceId = "shop");
            configure(silo);
        });
        using var host = builder.Build();
        await host.StartOrDisposeAsync(Cancel);
        await use(owner => host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICartGrain>(owner));
        await host.StopAsync(Cancel);
    }

    private static async Task ExecuteAsync(string connectionString, string sql)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync(Cancel);
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(Cancel);
    }
}
