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
    public async Task A_destination_for_events_that_nothing_emits_is_refused(string kind, string type, string expected)
    {
        var refused = await Assert.ThrowsAsync<ActorsException>(() => Client.Subscriptions.OpenAsync(
            "misspelt", new(new(kind, type is "" ? [] : [type]), null) { To = new() { IsPulled = true } }, Cancel));

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
        Assert.Null(await Client.Subscriptions.DescribeAsync("misspelt", Cancel));
    }

    [Theory]
    [InlineData("entity/tills", "", "Unknown entity type 'tills'")]
    [InlineData("saga/sales", "", "'sales'")]
    [InlineData("entity/safe", "rung", "'safe' emits no event 'rung'")]
    [InlineData("entity/till", "rung", null)]
    [InlineData("entity/till", "timer-failed", null)]
    [InlineData("entity/document", "put", null)]
    [InlineData("saga/sale", "", null)]
    public async Task A_subscriber_may_be_deployed_before_its_events_and_has_a_warning_until_then(string kind, string type, string? expected)
    {
        await Client.Subscriptions.OpenAsync("chosen", new(new(kind, type is "" ? [] : [type]), null), Cancel);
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
