using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Testing;
using Actors.Tests.Requests;

namespace Actors.Tests.Compatibility;

/// <summary>Requests of programs that were written against 0.1.0, sent to a node with the default settings.</summary>
public sealed class LegacyHttpTests(HttpNode node) : IClassFixture<HttpNode>
{
    internal const string Order = """{"input":{"orderId":"o-1","sku":"apple","quantity":2,"total":9.5,"card":"4242424242424242"}}""";

    [Fact]
    public async Task A_session_counts_its_holds()
    {
        await node.SendAsync(HttpMethod.Post, "/v1/sessions", """{"owner":"me","ttlSeconds":300}""", ("Idempotency-Key", "s-1"));
        await node.SendAsync(HttpMethod.Post, "/v1/locks/held/leases", """{"owner":"me","session":"s-1"}""");
        var (_, session) = await node.SendAsync(HttpMethod.Get, "/v1/sessions/s-1", null);
        Assert.Equal(1, (int?)session!["holds"]);
    }

    [Theory]
    [InlineData("firstSeconds", "0.2")]
    [InlineData("factor", "2")]
    [InlineData("maxSeconds", "30")]
    [InlineData("codes", "[]")]
    public async Task A_plan_has_the_old_members_of_a_retry(string member, string expected)
    {
        await node.SendAsync(HttpMethod.Put, "/v1/sagas/place-order/o-1", Order);
        var (_, plan) = await node.SendAsync(HttpMethod.Get, "/v1/sagas/place-order/o-1/plan", null);
        Assert.Equal(expected, plan!["steps"]![1]!["retry"]![member]?.ToJsonString());
    }

    [Theory]
    [InlineData("""{"zone":"a"}""")]
    [InlineData("""[{"zone":"a"}]""")]
    public async Task Preferred_labels_are_one_set_or_a_list(string labels)
    {
        var (_, policy) = await PreferAsync(labels);
        Assert.Equal("""[{"zone":"a"}]""", policy!["preferredLabels"]?.ToJsonString());
    }

    [Theory]
    [InlineData("""{"zone":1}""")]
    [InlineData("[7]")]
    [InlineData("[null]")]
    [InlineData("true")]
    public async Task The_refusal_of_other_labels_names_the_member(string labels)
    {
        var (status, problem) = await PreferAsync(labels);
        Assert.Equal(400, status);
        Assert.Contains("preferredLabels'", (string?)problem!["detail"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/v1/locks/large/leases", 16, 64, 256, 201)]
    [InlineData("/v1/sessions", 16, 64, 256, 201)]
    [InlineData("/v1/sessions", 1, 1024, 1024, 201)]
    [InlineData("/v1/sessions", 17, 64, 256, 400)]
    [InlineData("/v1/sessions", 16, 65, 256, 400)]
    [InlineData("/v1/sessions", 16, 64, 257, 400)]
    public async Task Metadata_may_follow_the_rule_of_either_release(string path, int entries, int keyLength, int valueLength, int expected)
    {
        var metadata = Enumerable.Range(0, entries).ToDictionary(i => $"{i}".PadLeft(keyLength, 'k'), _ => new string('v', valueLength));
        var (status, _) = await node.SendAsync(HttpMethod.Post, path, ActorsJson.Write(new { owner = "me", metadata }));
        Assert.Equal(expected, status);
    }

    [Fact]
    public async Task A_command_is_understood_in_the_old_spelling()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Parcel>());
        var path = "/v1/entities/parcel/p-1/commands/send-s-m-s";
        var (_, reply) = await HttpNode.SendAsync(host, HttpMethod.Post, path, """{"stage":"inTransit"}""");
        Assert.Equal("""{"stage":"in-transit"}""", reply!.ToJsonString());
    }

    private Task<(int Status, JsonNode? Body)> PreferAsync(string labels)
        => node.SendAsync(HttpMethod.Put, "/v1/roles/mailer/policy", $$"""{"selection":"preferred","preferredLabels":{{labels}}}""");

    public enum Stage
    {
        Packed,
        InTransit,
    }

    public sealed record ParcelState
    {
        public Stage Stage { get; init; }
    }

    public sealed record SendSMS(Stage Stage) : ICommand<Parcel, ParcelState>;

    [Entity("parcel")]
    public sealed class Parcel : Entity<ParcelState>, IHandle<SendSMS, ParcelState>
    {
        public HandlerResult<ParcelState> Handle(SendSMS command) => Reply(new ParcelState { Stage = command.Stage });
    }
}
