using System.Text.Json.Nodes;
using Actors.Cluster;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Silos;

/// <summary>What a server reports of the choices that matter in production.</summary>
public sealed class ClusterSetupTests(ClusterSetupTests.Node node) : IClassFixture<ClusterSetupTests.Node>
{
    private static readonly string Key = Convert.ToBase64String(new byte[32]);

    [Fact]
    public async Task The_route_has_the_choices_in_code_and_no_key()
    {
        var store = await Eventually.ReadAsync(ReadAsync, answer => answer["setup"]!["silos"]![0]!["host"] is not null);

        var setup = store["setup"]!;
        var silo = Assert.Single(setup["silos"]!.AsArray())!;
        Assert.Equal("memory false", $"{setup["storage"]} {setup["hasMembershipTable"]}");
        Assert.Equal("false true", $"{silo["hasExpectedId"]} {silo["hasSecretKeys"]}");
        Assert.DoesNotContain(Key, $"{store}", StringComparison.Ordinal);

        async Task<JsonNode> ReadAsync()
            => JsonNode.Parse(await node.Host.Http.GetStringAsync(new Uri("/v1/store", UriKind.Relative), Cancel))!;
    }

    [Fact]
    [SecondTier]
    public async Task A_client_learns_the_settings_of_each_silo()
    {
        await using var cluster = await SiloCluster.StartAsync(2, (index, actors) =>
        {
            if (index == 0) actors.Services.Configure<RecordStoreOptions>(store => store.SecretKeys = [Key]);
        });
        var grain = cluster.Grains.GetGrain<IStoreGrain>("0");

        var store = await Eventually.ReadAsync(
            () => grain.DescribeAsync(Cancel),
            described => described.Setup!.Silos.Count(silo => silo.Host is not null) == 2);

        Assert.True(store.Setup!.HasMembershipTable);
        Assert.Equal([false, true], store.Setup.Silos.Select(silo => silo.HasSecretKeys).Order());
    }

    [Fact]
    [SecondTier]
    public async Task PostgreSQL_lacks_a_standby_until_one_is_named_and_Neon_never_does()
    {
        await using var server = await ServerCopies.StartAsync();
        var neon = $"{await server.CreateDatabaseAsync("neon", Cancel)};Options=-c neon.timeline_id=a";
        await using var onNeon = await OnPostgresAsync(neon);
        await using var plain = await OnPostgresAsync(server.ConnectionString);
        Assert.False(await LacksStandbyAsync(onNeon));
        Assert.True(await LacksStandbyAsync(plain));

        await using var standby = await server.CloneAsync(follows: true, Cancel);
        await server.ExecuteAsync("alter system set synchronous_standby_names = '*'", Cancel);
        await server.ExecuteAsync("select pg_reload_conf()", Cancel);

        await Eventually.HoldsAsync(async () => await LacksStandbyAsync(plain) is false);
    }

    [Fact]
    [SecondTier]
    public async Task Aurora_never_lacks_a_standby()
    {
        await using var server = await ServerCopies.StartAsync();
        await server.ExecuteAsync("create function aurora_version() returns text return '16.4.0'", Cancel);

        await using var onAurora = await OnPostgresAsync(server.ConnectionString);

        Assert.False(await LacksStandbyAsync(onAurora));
    }

    private static async Task<bool?> LacksStandbyAsync(OpenStore silo)
    {
        // A busy machine can miss the deadline of one measurement.
        var status = await Eventually.ReadAsync(() => silo.Store.DescribeAsync(Cancel), read => read.Databases[0].Usage is not null);
        return status.Databases[0].Usage!.LacksStandby;
    }

    public sealed class Node : SharedHost
    {
        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
            actors => actors.Services.Configure<RecordStoreOptions>(store => store.SecretKeys = [Key]));
    }
}
