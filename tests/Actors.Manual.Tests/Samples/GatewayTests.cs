using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Manual.Tests.Samples.Shared;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Samples;

[Collection(WithProcesses.Name)]
[SecondTier]
public sealed class GatewayTests(SingleNode node, RunningGateways running) : IClassFixture<RunningGateways>
{
    private readonly GatewayFleet _fleet = running.Fleet;
    private readonly JsonNode _routes = running.Fleet.SampleRoutes();

    // Each test has its own counters.
    private readonly string _release = $"{Guid.NewGuid():N}";

    private JsonObject AppDestinations => _routes["Clusters"]!["app"]!["Destinations"]!.AsObject();

    [Fact]
    public async Task Gateways_route_by_header_and_weight_follow_changes_and_roll_a_failing_canary_back()
    {
        var actors = node.Http;
        await PutRoutesAsync();

        // The standard deviation is 13.
        Assert.InRange(await _fleet.CountCanaryAsync(1000), 120, 280);
        Assert.Equal(50, await _fleet.CountCanaryAsync(50, asTester: true));

        await GatewayFleet.SetWeightsAsync(actors, stable: 0, canary: 100);
        await Eventually.ReadAsync(() => _fleet.CountCanaryAsync(50), canary => canary == 50);

        await GatewayFleet.SetWeightsAsync(actors, stable: "eighty", canary: 20);
        await Eventually.HoldsAsync(
            () => _fleet.Gateways.All(gateway => gateway.Output.Contains("a Weight from 0", StringComparison.Ordinal)));
        Assert.Equal(50, await _fleet.CountCanaryAsync(50));
        Assert.DoesNotContain(_fleet.Gateways, GatewayFleet.HasRolledBack);

        await GatewayFleet.SetWeightsAsync(actors, stable: 80, canary: 20);
        await _fleet.AssertRollbackAsync(actors);
    }

    [Theory]
    [InlineData("freeze")]
    [InlineData("cut")]
    public async Task A_canary_that_fails_without_an_error_status_is_rolled_back(string fault)
    {
        await PutCanaryAsync(stable: 0);
        await SendUntilLoggedAsync(fault, $"Rolled back the release '{_release}'");
        await Eventually.ReadAsync(() => _fleet.CountCanaryAsync(20), canary => canary == 0);
    }

    [Fact]
    public async Task A_rollback_leaves_the_other_destinations_as_they_are()
    {
        AppDestinations["blue"] = AppDestinations["stable"]!.DeepClone();
        await PutCanaryAsync(stable: 40);
        await SendUntilLoggedAsync("error", $"Rolled back the release '{_release}'");

        var stored = await node.Http.GetStringAsync(GatewayFleet.Document);
        Assert.Contains("""{"Weight":40}""", stored, StringComparison.Ordinal);
        Assert.Contains("""{"Weight":80}""", stored, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rollback_that_YARP_refuses_is_an_error()
    {
        await PutCanaryAsync(stable: 0);
        _routes["Routes"]!["testers"]!["Match"]!["Path"] = "/{**rest";
        await PutRoutesAsync();
        await SendUntilLoggedAsync("error", $"The release '{_release}' fails and still gets requests");
    }

    [Fact]
    public async Task Routes_without_a_release_are_a_warning()
    {
        AppDestinations["canary"]!["Metadata"]!.AsObject().Remove("Release");
        var version = await PutRoutesAsync();
        await Eventually.HoldsAsync(() => HasLogged($"No canary is guarded: version {version} "));
    }

    [Theory]
    [InlineData("\"ClusterId\":\"app\"", "\"ClusterId\":\"ap\"", "Set ClusterId to a cluster")]
    [InlineData("http://", "", "an Address that begins with")]
    [InlineData("v2", "a-release-whose-name-has-more-than-fifty-characters", "Use a Release of at most")]
    public async Task A_mistake_is_logged_and_the_last_good_routes_stay(string right, string wrong, string advice)
    {
        await PutCanaryAsync(stable: 0);
        await PutAsync(JsonNode.Parse(_fleet.SampleRoutes().ToJsonString().Replace(right, wrong, StringComparison.Ordinal))!);
        await Eventually.HoldsAsync(() => HasLogged(advice));
        Assert.Equal(20, await _fleet.CountCanaryAsync(20));
    }

    [Fact]
    public async Task A_gateway_does_not_start_with_routes_that_YARP_refuses()
    {
        await PutCanaryAsync(stable: -1);
        await using var gateway = new WebProcess("Gateway", node.ClientSettings);
        await Assert.ThrowsAsync<InvalidOperationException>(() => gateway.StartAsync(TestContext.Current.CancellationToken));
        await Eventually.HoldsAsync(() => gateway.Output.Contains("YARP has refused them", StringComparison.Ordinal));
        Assert.DoesNotContain("Now listening", gateway.Output, StringComparison.Ordinal);
    }

    private Task<string> PutCanaryAsync(int stable)
    {
        AppDestinations["stable"]!["Metadata"]!["Weight"] = stable;
        AppDestinations["canary"]!["Metadata"] = new JsonObject { ["Weight"] = 100, ["Release"] = _release };
        return PutRoutesAsync();
    }

    private Task<string> PutRoutesAsync() => PutAsync(_routes);

    /// <summary>Returns the new version when all gateways have read it.</summary>
    private async Task<string> PutAsync(JsonNode routes)
    {
        // A gateway takes no notice of a version that changes nothing.
        routes["Change"] = Guid.NewGuid();
        using var response = await node.Http.PutAsJsonAsync(GatewayFleet.Document, routes);
        var version = response.EnsureSuccessStatusCode().Headers.ETag!.Tag.Trim('"');
        await Eventually.HoldsAsync(
            () => _fleet.Gateways.All(gateway => gateway.Output.Contains($"in version {version}.", StringComparison.Ordinal)));
        return version;
    }

    private bool HasLogged(string text) => _fleet.Gateways.Any(gateway => gateway.Output.Contains(text, StringComparison.Ordinal));

    private Task SendUntilLoggedAsync(string fault, string text) => Eventually.StepAsync(() => HasLogged(text), async () =>
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        Task requests = Task.WhenAll(Enumerable.Range(0, 30).Select(_ => _fleet.Gateways[0].Http.GetStringAsync(fault, patience.Token)));
        await requests.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    });
}
