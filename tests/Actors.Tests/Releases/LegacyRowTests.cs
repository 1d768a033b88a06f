using Actors.Entities;
using Actors.Locks;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Tests.Releases;

/// <summary>Entities, receipts and locks of 0.1.0 in states that its recorded stores do not have.</summary>
public sealed class LegacyRowTests(LegacyNode node) : IClassFixture<LegacyNode>
{
    [Fact]
    public async Task An_entity_that_was_rewritten_with_version_0_is_listed_with_the_version_of_its_row()
    {
        await node.PutAsync("entity/document", "zero", """{"state":{"n":1},"version":0,"tags":[]}""");

        var page = await node.GetAsync("entities/document?prefix=zero");

        Assert.Equal(7, (int)page["items"]![0]!["version"]!);
    }

    [Fact]
    public async Task An_enum_value_in_camel_case_is_read()
    {
        await node.PutEntityAsync("legacy-parcel", "enum", """{"stage":"inTransit"}""");

        var before = await node.Host.Client.Entities.Get<Parcel>("enum").ExecuteAsync(new SendSMS(ParcelStage.AtDoor, "1"), null, Cancel);

        Assert.Equal(ParcelStage.InTransit, before.Stage);
    }

    [Fact]
    public async Task A_command_of_the_old_client_is_replayed_to_the_new_one()
    {
        var receipt = LegacyNode.Receipt("sms", "send-s-m-s\0" + """{"stage":"atDoor","phone":"+1"}""", """{"stage":"inTransit"}""");
        await node.PutEntityAsync("legacy-parcel", "typed", """{"stage":"atDoor"}""", receipt);
        var parcel = node.Host.Client.Entities.Get<Parcel>("typed");

        var reply = await parcel.ExecuteAsync(new SendSMS(ParcelStage.AtDoor, "+1"), new ExecuteOptions { RequestId = "sms" }, Cancel);

        Assert.Equal(ParcelStage.InTransit, reply.Stage);
    }

    [Fact]
    public async Task An_old_request_id_with_another_body_is_refused()
    {
        await node.PutEntityAsync("document", "other", "\"a, b\"", LegacyNode.Receipt("put", "put\0" + """{"value":"a, b"}"""));

        var problem = await node.SendAsync(422, "PUT", "entities/document/other", "\"a,b\"", "put");

        Assert.Equal("request-id-reused", (string?)problem["code"]);
    }

    [Theory]
    [InlineData("holder", "promised")]
    [InlineData("promised", "holder")]
    public async Task A_lock_with_early_hand_off_is_held_until_all_its_leases_end(string first, string last)
    {
        var path = await PutHandedOffAsync($"ends-{first}");
        var other = new { owner = "other", ttlSeconds = 60 };

        await node.SendAsync(204, "DELETE", $"{path}/{first}");
        await node.SendAsync(409, "POST", path, other);
        await node.SendAsync(204, "DELETE", $"{path}/{last}");

        Assert.True((long)(await node.SendAsync(201, "POST", path, other))["fencingToken"]! > 2);
    }

    [Fact]
    public async Task A_promised_lease_is_not_granted_beside_the_holder()
    {
        var path = await PutHandedOffAsync("repeat");

        var problem = await node.SendAsync(410, "POST", path, new { owner = "promised", session = "repeat" }, "promised");

        Assert.Contains("early hand-off", (string?)problem["detail"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_holder_gets_no_token_above_a_promised_one()
    {
        var path = await PutHandedOffAsync("convert");

        var problem = await node.SendAsync(409, "PUT", $"{path}/holder/mode", new { mode = "exclusive", fencingToken = 1 });

        Assert.Equal("lock-held", (string?)problem["code"]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task No_token_passes_the_check_while_either_lease_may_be_at_work(int token)
    {
        await PutHandedOffAsync($"check-{token}");

        var problem = await node.SendAsync(412, "GET", $"locks/check-{token}/check?token={token}");

        Assert.Equal("stale-fencing-token", (string?)problem["code"]);
    }

    [Fact]
    public void A_notified_loss_stays_notified()
    {
        var state = StateJson.Read<LockState>(LegacyLocks.Upgrade("""{"lastToken":1,"holders":[{"noted":true}],"history":[]}"""));

        Assert.True(Assert.Single(state.Holders).IsLossNotified);
    }

    [Fact]
    public async Task A_row_of_an_unknown_format_is_not_overwritten()
    {
        const string row = """{"format":2,"leases":["someone"]}""";
        await node.PutAsync("lock", "future", row);

        var problem = await node.SendAsync(503, "POST", "locks/future/leases", new { owner = "other", ttlSeconds = 60 });

        Assert.Contains("has the format 2", (string?)problem["detail"], StringComparison.Ordinal);
        Assert.Equal(row, (await node.Store.ReadAsync(RecordKey.Create("lock", "future"), Cancel)).Record!.State);
    }

    /// <summary>Stores a lock with the leases "holder" and "promised", and returns the path of its leases.</summary>
    private async Task<string> PutHandedOffAsync(string name)
    {
        await node.SendAsync(201, "POST", "sessions", new { owner = "worker", ttlSeconds = 3600 }, name);
        var session = await node.Host.Client.Sessions.RenewAsync(name, cancellationToken: TestContext.Current.CancellationToken);
        var leases = $"{Lease("holder", 1)},{Lease("promised", 2)}";
        await node.PutAsync("lock", name, $$"""{"lastToken":2,"holders":[],"history":[],"handedOverEarly":[{{leases}}]}""");
        return $"locks/{name}/leases";

        string Lease(string id, int token) =>
            $$"""
            {"mode":"exclusive","askedTtl":"00:00:15","session":"{{name}}","sessionToken":{{session.Token}},
            "earlyHandOff":true,"id":"{{id}}",
            "owner":"{{id}}","token":{{token}},"ttl":"01:00:00","acquiredAt":"2026-01-01T00:00:00Z"}
            """;
    }
}
