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

    [Fact]
    [Seconds(65)]
    public async Task Release_0_2_0_drops_no_timer()
    {
        await PreviousRelease.Release020.BuildAsync();
        await using var node = await NodeProcess.StartSiloAsync(null, Cancel);
        const string stock = "/v1/entities/stock/apple";
        await node.Http.OkAsync(HttpMethod.Post, $"{stock}/commands/restock", new { quantity = 5 });
        await node.Http.OkAsync(HttpMethod.Post, $"{stock}/commands/hold", new { orderId = "o-1", quantity = 2, minutes = 60 });

        await RestartAsync(node, PreviousRelease.Release020.SiloFolder);
        var (status, _) = await node.Http.SendAsync(HttpMethod.Post, $"{stock}/commands/restock", new { quantity = 1 });
        await RestartAsync(node, build: null);

        Assert.InRange((int)status, 500, 504);
        Assert.Equal(1, (await node.Http.OkAsync(HttpMethod.Get, $"{stock}/timers")).GetProperty("items").GetArrayLength());
        Assert.Equal(3, (await node.Http.OkAsync(HttpMethod.Get, stock)).GetProperty("state").Number("available"));
    }

    private static async Task RestartAsync(NodeProcess node, string? build)
    {
        await node.StopAsync(Cancel);
        node.OtherBuild = build;
        await node.StartAsync(Cancel);
    }

    private static Task KillAsync(NodeProcess node)
    {
        node.Kill();
        return node.StartAsync(Cancel);
    }
}
