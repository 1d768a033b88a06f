using System.Net;
using Actors.Tests.Compatibility;

namespace Actors.Tests.Hosting;

/// <summary>The dashboard of Orleans in the shipped silo. <see cref="ConfiguredSiloTests"/> turns it on.</summary>
[SecondTier]
[Collection(nameof(ScrapedSilo))]
public sealed class OrleansDashboardTests(ScrapedSilo usualSilo)
{
    [Fact]
    public async Task It_is_off_by_default()
    {
        using var answer = await usualSilo.Http.GetAsync("/orleans/", Cancel);
        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
    }
}
