using Actors.Tests.Support;

namespace Actors.Faults.Startup;

/// <summary>Only the previous release runs beside this build. 0.2.0 stands for the older ones, and names no release.</summary>
public sealed class OlderReleaseTests(StartupServers servers) : IClassFixture<StartupServers>
{
    private const string TooOld = "(release 0.2)";

    [Fact]
    [Seconds(20)]
    public async Task A_silo_does_not_start_beside_an_older_release()
    {
        var settings = await servers.ClusterAsync();
        await using var old = await StartOldAsync(settings);
        await AddAsync(old);

        await using var silo = NodeProcess.Silo(settings);
        silo.Launch();

        Assert.Equal(3, await silo.EndAsync(Cancel));
        Assert.Contains(TooOld, silo.Output, StringComparison.Ordinal);
        Assert.Contains("Stop all older silos", silo.Output, StringComparison.Ordinal);
        Assert.Equal(2, await AddAsync(old));
    }

    [Fact]
    [Seconds(40)]
    public async Task A_silo_continues_the_store_after_all_older_silos_were_killed()
    {
        var settings = await servers.ClusterAsync();
        await using var first = await StartOldAsync(settings);
        await using var second = await StartOldAsync(settings);
        await AddAsync(first);

        // The membership table still calls them active.
        first.Kill();
        second.Kill();
        await using var silo = await NodeProcess.StartSiloAsync(settings, Cancel);

        Assert.Equal(2, await AddAsync(silo));
        Assert.DoesNotContain(TooOld, silo.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Seconds(20)]
    public async Task A_silo_reports_an_older_silo_that_joins_later()
    {
        var settings = await servers.ClusterAsync();
        await PreviousRelease.Release020.BuildAsync();
        await using var silo = await NodeProcess.StartSiloAsync(settings, Cancel);

        await using var old = await StartOldAsync(settings);

        await Eventually.HoldsAsync(() => silo.Output.Contains(TooOld, StringComparison.Ordinal), "the silo names the older one");
        Assert.Equal(1, await AddAsync(silo));
    }

    private static async Task<NodeProcess> StartOldAsync(IReadOnlyDictionary<string, string> settings)
    {
        await PreviousRelease.Release020.BuildAsync();
        var old = NodeProcess.Silo(settings);
        old.OtherBuild = PreviousRelease.Release020.SiloFolder;
        try
        {
            await old.StartAsync(Cancel);
            return old;
        }
        catch
        {
            await old.DisposeAsync();
            throw;
        }
    }

    private static async Task<long> AddAsync(NodeProcess silo)
        => (await silo.Http.OkAsync(HttpMethod.Post, "/v1/entities/counter/hits/commands/add", new { amount = 1 })).Number("value");
}
