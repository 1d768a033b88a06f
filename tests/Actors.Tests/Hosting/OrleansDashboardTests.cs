using System.Net;
using Actors.Tests.Compatibility;
using Actors.Tests.Support;

namespace Actors.Tests.Hosting;

/// <summary>The dashboard of Orleans in the shipped silo.</summary>
[SecondTier]
[Collection(nameof(ScrapedSilo))]
public sealed class OrleansDashboardTests(ScrapedSilo usualSilo)
{
    [Fact]
    public async Task A_setting_adds_the_dashboard_of_Orleans()
    {
        await using var silo = await NodeProcess.StartSiloAsync(new Dictionary<string, string> { ["Actors:OrleansDashboard"] = "true" }, Cancel);
        Assert.Contains("Orleans Dashboard", await silo.Http.GetStringAsync("/orleans/", Cancel), StringComparison.Ordinal);

        // The page stays empty unless the silo collects its numbers.
        await Eventually.ReadAsync(
            () => silo.Http.GetStringAsync("/orleans/DashboardCounters", Cancel),
            counters => counters.Contains("\"siloAddress\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task It_is_off_by_default()
    {
        using var answer = await usualSilo.Http.GetAsync("/orleans/", Cancel);
        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
    }
}
