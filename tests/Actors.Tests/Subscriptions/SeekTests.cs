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
}
