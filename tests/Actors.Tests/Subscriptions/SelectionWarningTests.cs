using Actors.Tests.Entities;
using Actors.Tests.Requests;

namespace Actors.Tests.Subscriptions;

public sealed class SelectionWarningTests(TillHost node) : IClassFixture<TillHost>
{
    private ActorsClient Client => node.Host.Client;

    [Theory]
    [InlineData("entity/tills", "", "Unknown entity type 'tills'")]
    [InlineData("saga/sales", "", "'sales'")]
    [InlineData("entity/safe", "rung", "'safe' emits no event 'rung'")]
    [InlineData("entity/till", "rung", null)]
    [InlineData("entity/till", "timer-failed", null)]
    [InlineData("entity/document", "put", null)]
    [InlineData("saga/sale", "", null)]
    public async Task A_selection_that_can_match_nothing_has_a_warning(string kind, string type, string? expected)
    {
        await Client.Subscriptions.OpenAsync(
            "chosen", new(new(kind, type is "" ? [] : [type]), null) { To = new() { IsPulled = true } }, Cancel);
        var (_, subscription) = await HttpNode.SendAsync(node.Host, HttpMethod.Get, "/v1/subscriptions/chosen", json: null);
        await node.Host.AdvanceAsync(TimeSpan.FromSeconds(11));
        var (_, overview) = await HttpNode.SendAsync(node.Host, HttpMethod.Get, "/v1/overview", json: null);
        await Client.Subscriptions.DeleteAsync("chosen", Cancel);

        var warning = subscription!["warning"]?.ToString();
        Assert.Equal(expected is null, warning is null);
        Assert.Contains(expected ?? "", warning ?? "", StringComparison.Ordinal);
        Assert.Equal(warning, overview!["subscriptionProblems"]!.AsArray().SingleOrDefault()?["warning"]?.ToString());
    }
}
