using System.Net;
using Actors.Tests.Support;

namespace Actors.Faults.Growth;

/// <summary>A silo of 0.2.0 knows nothing of moved slots, and would write to their former database.</summary>
public sealed class PreviousReleaseGrowthTests
{
    private const int Counters = 20;

    [Fact]
    [Seconds(70)]
    public async Task A_store_of_0_2_0_grows_and_that_release_cannot_start_afterwards()
    {
        await PreviousRelease.Release020.BuildAsync();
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
        };
        await using var old = NodeProcess.Silo(settings);
        old.OtherBuild = PreviousRelease.Release020.SiloFolder;
        await old.StartAsync(Cancel);
        await AddToEachAsync(old, expected: 1);
        await old.StopAsync(Cancel);
        await using var silo = await NodeProcess.StartSiloAsync(settings, Cancel);
        await silo.StopAsync(Cancel);
        silo.Set("Actors:Storage:Databases:1", await postgres.CreateDatabaseAsync("second", Cancel));
        await silo.StartAsync(Cancel);
        var id = await postgres.ScalarAsync("second", "select value from actors.meta where key = 'id'", Cancel);
        var add = $"/v1/store/databases/{id}/actions/add";

        await Eventually.ReadAsync(
            () => silo.Http.SendAsync(HttpMethod.Post, add, new { }), answer => answer.Status == HttpStatusCode.Accepted);
        await Eventually.HoldsAsync(() => GrowthOperator.IsIdleAsync(silo.Http), "the plan is complete");
        var printed = old.Output.Length;
        old.Launch();

        Assert.NotEqual(0, await old.EndAsync(Cancel));
        Assert.Contains("schema", old.Output[printed..], StringComparison.Ordinal);
        Assert.NotEqual("0", await postgres.ScalarAsync("second", "select count(*) from actors.record", Cancel));
        await AddToEachAsync(silo, expected: 2);
    }

    private static async Task AddToEachAsync(NodeProcess silo, long expected)
    {
        for (var i = 0; i < Counters; i++)
        {
            var reply = await silo.Http.OkAsync(HttpMethod.Post, $"/v1/entities/counter/c-{i}/commands/add", new { amount = 1 });
            Assert.Equal(expected, reply.Number("value"));
        }
    }
}
