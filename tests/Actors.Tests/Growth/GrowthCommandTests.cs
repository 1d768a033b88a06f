using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Cluster;
using Actors.Records;
using Actors.Testing;
using Actors.Tests.Cli;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace Actors.Tests.Growth;

/// <summary>An operator grows and shrinks a store on PostgreSQL.</summary>
[SecondTier]
public sealed class GrowthCommandTests(SharedPostgres postgres)
{
    [Fact]
    public async Task The_commands_add_a_spare_and_drain_it_again()
    {
        await using var host = await StartWithSpareAsync();
        var (first, spare) = await IdsAsync(host);
        using var script = new Script();

        var added = await script.RunAsync(host.Http.BaseAddress!, $"""
            actors store add {spare} --dry-run; actors store show
            actors store add {spare.ToUpperInvariant()} --locks; echo exit $?
            """);
        Assert.Matches($"(?s){first} +{spare} .*Dry run.*{spare} +spare .*store add {spare}.*is added.*exit 0", added);
        Assert.Equal("member 512 512, member 512 512", await SharesAsync(host));

        var drained = await script.RunAsync(host.Http.BaseAddress!, $"""
            actors store drain {spare}; echo exit $?
            actors store remove {spare}; echo exit $?
            """);
        Assert.Matches("(?s)locks of 512 slots stay.*is drained.*exit 0.*store-change-refused.*exit 4", drained);
        Assert.Equal("member 1024 512, member 0 512", await SharesAsync(host));
    }

    [Fact]
    public async Task Only_a_request_that_starts_a_plan_is_accepted()
    {
        await using var host = await StartWithSpareAsync();
        var (first, spare) = await IdsAsync(host);

        Assert.Equal(HttpStatusCode.NotFound, await PostAsync("00000000/actions/add", "{}"));
        Assert.Equal(HttpStatusCode.Conflict, await PostAsync($"{first}/actions/drain", "{}"));
        Assert.Equal(HttpStatusCode.OK, await PostAsync($"{first}/actions/add", "{}"));
        Assert.Equal(HttpStatusCode.OK, await PostAsync($"{spare}/actions/add", """{"dryRun":true}"""));
        Assert.Equal("member 1024 1024, spare 0 0", await SharesAsync(host));

        Assert.Equal(HttpStatusCode.Accepted, await PostAsync($"{spare}/actions/add", """{"locks":"all"}"""));
        await Eventually.HoldsAsync(async () => (await ReadAsync(host))["plan"] is null);
        Assert.Equal("member 512 0, member 512 1024", await SharesAsync(host));
        var location = await host.Http.GetFromJsonAsync<JsonNode>("/v1/store/location?kind=lock&key=report", Cancel);
        Assert.Equal(spare, $"{location!["database"]}");

        async Task<HttpStatusCode> PostAsync(string path, string body)
        {
            using var response = await host.Http.PostAsJsonAsync($"/v1/store/databases/{path}", JsonNode.Parse(body), Cancel);
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task A_silo_that_lacks_the_spare_is_named_and_nothing_is_planned()
    {
        List<string> databases = [await postgres.CreateDatabaseAsync(Cancel)];
        var builder = new InProcessTestClusterBuilder(1).AddActors(actors => databases.ForEach(database => actors.UsePostgres(database)));
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        databases.Add(await postgres.CreateDatabaseAsync(Cancel));
        var restarted = await cluster.StartAdditionalSiloAsync();
        var store = restarted.ServiceProvider.GetRequiredService<IGrainFactory>().GetRecordGrain<IStoreGrain>(GrainTypes.Store, "0");
        var spare = (await store.DescribeAsync(Cancel)).Databases[1].Id;

        var reply = await store.PlanAsync(new StoreChange(spare, IsDrain: false), Cancel);

        Assert.Equal(ActorsErrorCode.StoreChangeRefused, reply.Refusal?.Code);
        Assert.StartsWith($"The silo {cluster.Silos[0].SiloAddress} ", reply.Refusal!.Detail, StringComparison.Ordinal);
        Assert.Null((await store.DescribeAsync(Cancel)).Plan);
    }

    private async Task<ActorsTestHost> StartWithSpareAsync()
    {
        List<string> databases = [await postgres.CreateDatabaseAsync(Cancel)];
        await (await StartAsync()).DisposeAsync();
        databases.Add(await postgres.CreateDatabaseAsync(Cancel));
        return await StartAsync();

        Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(actors => databases.ForEach(one => actors.UsePostgres(one)));
    }

    private static async Task<JsonNode> ReadAsync(ActorsTestHost host)
        => (await host.Http.GetFromJsonAsync<JsonNode>("/v1/store", Cancel))!;

    private static async Task<(string First, string Spare)> IdsAsync(ActorsTestHost host)
    {
        var databases = (await ReadAsync(host))["databases"]!;
        return ($"{databases[0]!["id"]}", $"{databases[1]!["id"]}");
    }

    private static async Task<string> SharesAsync(ActorsTestHost host)
    {
        var databases = (await ReadAsync(host))["databases"]!.AsArray();
        return string.Join(", ", databases.Select(one => $"{one!["role"]} {one["slotCount"]} {one["lockSlotCount"]}"));
    }
}
