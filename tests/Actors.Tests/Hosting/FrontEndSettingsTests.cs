using Actors.Tests.Layout;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Hosting;

/// <summary>Silos and front ends often get the same settings, as in the Helm chart.</summary>
public sealed class FrontEndSettingsTests
{
    private static readonly string[] Cluster =
        ["Actors:Clustering:Provider=Redis", "ConnectionStrings:actors_redis=redis.invalid"];

    [Fact]
    public async Task A_front_end_warns_of_no_setting_that_the_manual_gives_to_silos()
    {
        var names = ReferencePage.ReadRows("settings.md", "setting").Select(row => row.Name).ToList();
        var ofSilos = names.SkipWhile(name => name != "Actors:Silo:Address").Select(name => $"{name}=1").ToList();
        Assert.True(ofSilos.Count > 40, $"Only {ofSilos.Count} settings were found.");
        string[] others =
        [
            "Actors:Clustering:SlowSiloTimeout=9s", "Actors:Clustering:StartTimeout=9s", "Actors:Clustering:AllowUnsafe=true",
            "ConnectionStrings:actors_postgres=Host=db.invalid",
        ];

        await using var front = await TestSettings.CheckFrontEndAsync([.. Cluster, .. others, .. ofSilos]);

        Assert.Empty(front.Faults);
        Assert.Empty(front.Warnings);
    }

    [Fact]
    public async Task A_front_end_says_what_it_leaves_to_silos_and_warns_of_the_rest()
    {
        await using var front = await TestSettings.CheckFrontEndAsync([.. Cluster, "Actors:Locks:WaitersMax=50", "Actors:Http:WaitMax=9"]);

        Assert.StartsWith("Unknown setting Actors:Http:WaitMax.", Assert.Single(front.Warnings), StringComparison.Ordinal);
        Assert.Contains("Only silos read these settings: Actors:Locks:WaitersMax.", front.LinesOf(LogLevel.Information));
    }

    [Fact]
    public async Task A_silo_warns_of_a_misspelt_setting_in_its_own_sections()
    {
        await using var silo = await TestSettings.CheckAsync("Actors:Locks:WaiterMax=50");

        Assert.Contains(silo.Warnings, line => line.StartsWith("Unknown setting Actors:Locks:WaiterMax.", StringComparison.Ordinal));
    }
}
