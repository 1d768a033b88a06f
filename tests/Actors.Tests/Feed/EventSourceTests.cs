using System.Net;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Feed;

public sealed class EventSourceTests
{
    [Fact]
    public async Task Only_an_event_source_is_told_to_reconnect_and_only_after_a_passing_fault()
    {
        await using var database = new OverloadedFeed();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database));

        using var passing = await GetAsync("", isEventSource: true);
        Assert.Equal((HttpStatusCode.OK, "text/event-stream"), (passing.StatusCode, passing.Content.Headers.ContentType?.MediaType));
        Assert.Matches(@"^: overloaded\nretry: \d+\n\z", await passing.Content.ReadAsStringAsync(Cancel));

        using var other = await GetAsync("", isEventSource: false);
        using var final = await GetAsync("nonsense", isEventSource: true);
        Assert.Equal((HttpStatusCode.ServiceUnavailable, HttpStatusCode.BadRequest), (other.StatusCode, final.StatusCode));

        async Task<HttpResponseMessage> GetAsync(string after, bool isEventSource)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"/v1/events?after={after}");
            request.Headers.Add("Accept", "text/event-stream");
            if (isEventSource) request.Headers.Add("Cache-Control", "no-cache");
            return await host.Http.SendAsync(request, Cancel);
        }
    }

    private sealed class OverloadedFeed() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        public override Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
            => throw new StoreOverloadedException("Too many queries.");
    }
}
