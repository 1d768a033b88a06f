using Actors.Tests.Support;

namespace Actors.Faults;

/// <summary>The shop's carts, holds, schedules, queries and erasure, while processes are killed.</summary>
public sealed class ShopDayTests
{
    [Fact]
    [Seconds(45)]
    public async Task On_one_node_the_books_add_up_after_four_kills()
    {
        await using var node = await NodeProcess.StartSiloAsync(null, Cancel);
        var day = new ShopDay(node.Http);
        await day.OpenAsync();

        for (var round = 0; round < 4; round++) await day.RunRoundAsync(() => KillAsync(node));

        await day.CheckAsync();
    }

    [Fact]
    [Seconds(90)]
    public async Task On_three_silos_and_two_databases_the_books_add_up_after_each_silo_was_killed()
    {
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
            ["Actors:Storage:Databases:0"] = await postgres.CreateDatabaseAsync("first", Cancel),
            ["Actors:Storage:Databases:1"] = await postgres.CreateDatabaseAsync("second", Cancel),
        };
        await using var first = NodeProcess.Silo(settings);
        await using var second = NodeProcess.Silo(settings);
        await using var third = NodeProcess.Silo(settings);
        NodeProcess[] silos = [first, second, third];
        await Task.WhenAll(silos.Select(silo => silo.StartAsync(Cancel)));
        await using var web = await NodeProcess.StartWebAsync(settings, Cancel);
        var day = new ShopDay(web.Http);
        await day.OpenAsync();

        foreach (var silo in silos) await day.RunRoundAsync(() => KillAsync(silo));

        await day.CheckAsync();
    }

    private static Task KillAsync(NodeProcess node)
    {
        node.Kill();
        return node.StartAsync(Cancel);
    }
}
