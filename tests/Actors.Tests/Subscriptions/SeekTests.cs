using Actors.Entities.Counters;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Requests;

namespace Actors.Tests.Subscriptions;

/// <summary>A seek gives up waiting events only if it says so.</summary>
public sealed class SeekTests
{
    [Theory]
    [InlineData("{}", 400, 1)]
    [InlineData("""{"to":null}""", 400, 1)]
    [InlineData("""{"to":"next"}""", 202, 0)]
    public async Task Waiting_events_are_skipped_only_on_request(string body, int expectedStatus, long waiting)
    {
        await using var host = await ActorsTestHost.StartAsync();
        var pulled = new OpenSubscription(new EventSelection("entity/counter", []), null) { To = new() { IsPulled = true } };
        await host.Client.Subscriptions.OpenAsync("mail", pulled, Cancel);
        await host.Client.Entities.Get<Counter>("a").ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);

        var (status, _) = await HttpNode.SendAsync(host, HttpMethod.Post, "/v1/subscriptions/mail/actions/seek", body);

        Assert.Equal(expectedStatus, status);
        Assert.Equal(waiting, (await host.Client.Subscriptions.DescribeAsync("mail", Cancel))!.Lag?.Events);
    }

    [Fact]
    public async Task The_last_events_are_those_that_the_subscription_selects()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var subscriptions = host.Client.Subscriptions;
        foreach (var id in new[] { "a", "a", "a", "b", "b", "b" })
        {
            await host.Client.Entities.Get<Counter>(id).ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);
        }

        var pulled = new OpenSubscription(new EventSelection("entity/counter", [], "a"), "-2") { To = new() { IsPulled = true } };
        await subscriptions.OpenAsync("mail", pulled, Cancel);
        Assert.Equal(2, (await subscriptions.DescribeAsync("mail", Cancel))!.Lag?.Events);

        await HttpNode.SendAsync(host, HttpMethod.Post, "/v1/subscriptions/mail/actions/seek", """{"to":"-3"}""");
        Assert.Equal(3, (await subscriptions.DescribeAsync("mail", Cancel))!.Lag?.Events);

        // This group has the event of the seek, and then that of the new subscription itself.
        await subscriptions.OpenAsync("audit", pulled with { Events = new EventSelection(null, ["audit"]), From = "-1" }, Cancel);
        Assert.Equal(2, (await subscriptions.DescribeAsync("audit", Cancel))!.Lag?.Events);
    }
}
