using Actors.Integration.Tests.Shared;
using Actors.Tests.Support;

namespace Actors.Integration.Tests.Samples;

[Collection(typeof(WithProcesses))]
public sealed class GatewayTests(SingleNode node)
{
    [Fact]
    public async Task Gateways_route_by_header_and_weight_follow_changes_and_roll_a_failing_canary_back()
    {
        var actors = node.Process.Http;
        await using var fleet = new GatewayFleet(node.ClientSettings);
        await fleet.StartAsync(actors);

        // The standard deviation is 13.
        Assert.InRange(await fleet.CountCanaryAsync(1000), 120, 280);
        Assert.Equal(50, await fleet.CountCanaryAsync(50, asTester: true));

        await GatewayFleet.SetWeightsAsync(actors, stable: 0, canary: 100);
        await Eventually.ReadAsync(() => fleet.CountCanaryAsync(50), canary => canary == 50);

        await GatewayFleet.SetWeightsAsync(actors, stable: "eighty", canary: 20);
        await Eventually.HoldsAsync(
            () => fleet.Gateways.All(gateway => gateway.Output.Contains("a Weight from 0", StringComparison.Ordinal)));
        Assert.Equal(50, await fleet.CountCanaryAsync(50));
        Assert.DoesNotContain(fleet.Gateways, GatewayFleet.HasRolledBack);

        await GatewayFleet.SetWeightsAsync(actors, stable: 80, canary: 20);
        await fleet.AssertRollbackAsync(actors);
    }
}
