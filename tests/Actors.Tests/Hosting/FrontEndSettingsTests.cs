using Actors.Tests.Layout;

namespace Actors.Tests.Hosting;

/// <summary>Silos and front ends often get the same settings, as in the Helm chart.</summary>
public sealed class FrontEndSettingsTests
{
    private static readonly string[] Cluster =
        ["Actors:Clustering:Provider=Redis", "ConnectionStrings:actors_redis=redis.invalid"];

    [Fact]
    public async Task A_front_end_accepts_every_setting_that_the_manual_gives_to_silos()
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

    [Theory]
    [InlineData("Actors:Http:WaitMax")]
    [InlineData("Actors:Locks:WaiterMax")]
    public async Task A_front_end_refuses_a_misspelt_setting(string name)
    {
        await using var front = await TestSettings.CheckFrontEndAsync([.. Cluster, "Actors:Locks:WaitersMax=50", $"{name}=9"]);

        Assert.StartsWith($"Unknown setting {name}.", Assert.Single(front.Faults), StringComparison.Ordinal);
    }
}
