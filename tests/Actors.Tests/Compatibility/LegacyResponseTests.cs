using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using Actors.Testing;
using Actors.Tests.Requests;
using Shop;

namespace Actors.Tests.Compatibility;

public sealed class LegacyResponseTests(LegacyResponseTests.LegacyNode node) : IClassFixture<LegacyResponseTests.LegacyNode>
{
    [Theory]
    [InlineData("GET", "/v1/locks", "nextCursor")]
    [InlineData("GET", "/v1/roles/vacant", "leader value expiresAt")]
    [InlineData("GET", "/v1/roles/mailer", "value value until")]
    [InlineData("GET", "/v1/roles/mailer/terms", "to end gapMs nextCursor")]
    [InlineData("GET", "/v1/groups?prefix=workers", "expiresAt owner nextCursor")]
    [InlineData("DELETE", "/v1/roles/cleaner/candidates/carl?handOffTo=nobody", "successor successorTerm")]
    public async Task Exactly_the_old_members_are_null(string method, string path, string members)
    {
        var body = await node.SendAsync(method, path);
        Assert.Equal(members.Split(' '), FindNulls(body));
    }

    [Theory]
    [InlineData("/v1/sagas", true)]
    [InlineData("/v1/sagas?view=summary", false)]
    public async Task A_list_of_sagas_has_their_inputs_by_default(string path, bool hasInput)
    {
        var list = await node.SendAsync("GET", path);
        Assert.Equal(hasInput, list["items"]![0]!.AsObject().ContainsKey("input"));
    }

    [Fact]
    public async Task A_stream_has_the_null_members_too()
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await using var stream = await node.Host.Http.GetStreamAsync("/v1/roles/vacant/observe", deadline.Token);
        var first = await SseParser.Create(stream).EnumerateAsync(deadline.Token).FirstAsync(deadline.Token);
        Assert.Contains("leader", FindNulls(JsonNode.Parse(first.Data)));
    }

    private static IEnumerable<string> FindNulls(JsonNode? body) => body switch
    {
        JsonObject members => members.SelectMany(member => member.Value is null ? [member.Key] : FindNulls(member.Value)),
        JsonArray items => items.SelectMany(FindNulls),
        _ => [],
    };

    public sealed class LegacyNode : IAsyncLifetime
    {
        internal ActorsTestHost Host { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Host = await ActorsTestHost.StartAsync(
                actors => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly),
                silo =>
                {
                    silo.Configuration["Actors:Http:LegacyResponses"] = "true";
                    silo.Configuration["Actors:Leaders:Partitions:RebalanceDelay"] = "00:01:00";
                });
            await SendAsync("PUT", "/v1/roles/mailer/policy", """{"preemption":true}""");
            await SendAsync("PUT", "/v1/roles/mailer/candidates/anna", """{"ttlSeconds":300}""");
            await SendAsync("PUT", "/v1/roles/mailer/candidates/bob", """{"ttlSeconds":300,"priority":1}""");
            await SendAsync("PUT", "/v1/roles/cleaner/candidates/carl", """{"ttlSeconds":300}""");
            await SendAsync("PUT", "/v1/sagas/place-order/o-1", LegacyHttpTests.Order);
            await SendAsync("PUT", "/v1/groups/workers/members/anna", """{"ttlSeconds":300,"partitions":1}""");
        }

        public ValueTask DisposeAsync() => Host.DisposeAsync();

        internal async Task<JsonNode> SendAsync(string method, string path, string? json = null)
        {
            var (status, body) = await HttpNode.SendAsync(Host, new HttpMethod(method), path, json);
            Assert.True(status is 200 or 201, $"{method} {path} returned {status}: {body}");
            return body!;
        }
    }
}
