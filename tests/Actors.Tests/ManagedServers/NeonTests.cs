using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Storage;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.ManagedServers;

/// <summary>A plain server with the settings that Neon documents.</summary>
[SecondTier]
public sealed class NeonTests(SharedPostgres postgres)
{
    [Fact]
    public async Task Only_the_settings_that_Neon_has_off_by_design_are_accepted()
    {
        await using var server = await ServerCopies.StartAsync();
        await server.StopAsync(Cancel);
        server.Arguments = ["--fsync=off", "--full_page_writes=off"];
        await server.StartAsync(Cancel);
        var neon = OnBranch(server.ConnectionString, "a");

        await (await Connections.StartStoreAsync(neon)).DisposeAsync();
        var plain = await Assert.ThrowsAsync<ActorsSetupException>(() => Connections.StartStoreAsync(server.ConnectionString));
        var lossy = await Assert.ThrowsAsync<ActorsSetupException>(() => Connections.StartStoreAsync($"{neon} -c synchronous_commit=off"));

        Assert.Contains("has fsync off", plain.Message);
        Assert.Contains("has synchronous_commit off", lossy.Message);
    }

    [Fact]
    public async Task Another_branch_is_recovered_once_and_an_upgrade_is_not()
    {
        const string stamp = $"select value from actors.meta where key = '{MetaKeys.Stamp}'";
        var address = await postgres.CreateDatabaseAsync(Cancel);

        // This leaves what 0.3.0 leaves on Neon: a stamp, and no branch.
        await EpochAsync(address);
        var released = await SqlAsync(address, stamp);
        Assert.Equal((0, 0), (await EpochAsync(OnBranch(address, "a")), await EpochAsync(OnBranch(address, "a"))));
        Assert.Equal("a", await SqlAsync(address, $"select value from actors.meta where key = '{NeonBranch.Key}'"));

        var epochs = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => EpochAsync(OnBranch(address, "b"))));

        Assert.True(Assert.Single(epochs.Append(await EpochAsync(OnBranch(address, "b"))).Distinct()) > 0);
        Assert.Equal(released, await SqlAsync(address, stamp));
    }

    private static string OnBranch(string address, string branch) => $"{address};Options=-c neon.timeline_id={branch}";

    private static async Task<long> EpochAsync(string address)
    {
        await using var silo = await OnPostgresAsync(address);
        return silo.EpochOf("a");
    }
}
