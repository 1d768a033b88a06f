using Actors.Tests.Support;

namespace Actors.Tests.Security;

/// <summary>The attacker may write the same names, and knows all ids.</summary>
public sealed class OwnershipTests(GuardedNode node) : IClassFixture<GuardedNode>
{
    private static readonly (string, string) Id = ("Idempotency-Key", "known");

    [Fact]
    public async Task Only_its_caller_and_operators_use_a_lease()
    {
        var (alice, mallory) = await CallersAsync();
        const string leases = "/v1/locks/mine/leases";
        const string take = """{"owner":"a","ttlSeconds":60,"mode":"shared"}""";
        var token = (long)(await node.SendAsync(alice, HttpMethod.Post, leases, take, Id)).Body!["fencingToken"]!;
        await RefuseAsync(mallory, HttpMethod.Post, leases, take, Id);
        await RefuseAsync(mallory, HttpMethod.Put, $"{leases}/known", """{"ttlSeconds":1}""");
        await RefuseAsync(mallory, HttpMethod.Put, $"{leases}/known/mode", $$"""{"mode":"exclusive","fencingToken":{{token}}}""");
        await RefuseAsync(mallory, HttpMethod.Delete, $"{leases}/known");

        // A new token of the same name has the same leases.
        Assert.Equal(200, (await node.SendAsync(await node.TokenAsync("alice", "locks:write:*"), HttpMethod.Put, $"{leases}/known")).Status);
        Assert.Equal(204, (await node.SendAsync(await node.TokenAsync("operator", "locks:write:*", "locks:operate:mine"), HttpMethod.Delete, $"{leases}/known")).Status);
    }

    [Fact]
    public async Task Nobody_takes_the_place_of_another_in_the_queue()
    {
        var (alice, mallory) = await CallersAsync();
        const string leases = "/v1/locks/queue/leases";
        const string wait = """{"owner":"a","ttlSeconds":60}""";
        await node.SendAsync(GuardedNode.Owner, HttpMethod.Post, leases, wait, ("Idempotency-Key", "first"));
        var waiting = node.SendAsync(alice, HttpMethod.Post, leases, wait, Id, ("Prefer", "wait=20"));
        await Eventually.ReadAsync(
            () => node.SendAsync(GuardedNode.Owner, HttpMethod.Get, "/v1/locks/queue/waiters"),
            waiters => waiters.Body!["items"]!.AsArray().Count > 0);
        await RefuseAsync(mallory, HttpMethod.Post, leases, wait, Id, ("Prefer", "wait=20"));
        await RefuseAsync(mallory, HttpMethod.Delete, $"{leases}/known");
        Assert.Equal(410, (await node.SendAsync(mallory, HttpMethod.Put, $"{leases}/known/mode", """{"mode":"shared","fencingToken":1}""")).Status);
        await node.SendAsync(GuardedNode.Owner, HttpMethod.Delete, $"{leases}/first");
        Assert.Equal(201, (await waiting).Status);
        await RefuseAsync(mallory, HttpMethod.Delete, $"{leases}/known");
    }

    [Fact]
    public async Task Only_its_caller_and_operators_use_a_session()
    {
        var (alice, mallory) = await CallersAsync();
        const string session = "/v1/sessions/known";
        var id = (string)(await node.SendAsync(alice, HttpMethod.Post, "/v1/sessions", """{"owner":"a","ttlSeconds":60}""", Id)).Body!["sessionId"]!;
        Assert.Equal("known", id);
        await RefuseAsync(mallory, HttpMethod.Put, session);
        await RefuseAsync(mallory, HttpMethod.Get, $"{session}/notes");
        await RefuseAsync(mallory, HttpMethod.Delete, session);
        await RefuseAsync(mallory, HttpMethod.Post, "/v1/locks/in-session/leases", """{"owner":"m","session":"known"}""");
        Assert.Equal(201, (await node.SendAsync(alice, HttpMethod.Post, "/v1/locks/in-session/leases", """{"owner":"a","session":"known"}""", Id)).Status);
        await RefuseAsync(mallory, HttpMethod.Delete, "/v1/locks/in-session/leases/known");
        Assert.Equal(204, (await node.SendAsync(GuardedNode.Owner, HttpMethod.Delete, session)).Status);
    }

    [Fact]
    public async Task Only_its_caller_and_operators_use_a_candidacy()
    {
        var (alice, mallory) = await CallersAsync();
        const string role = "/v1/roles/chief";
        var term = (long)(await node.SendAsync(alice, HttpMethod.Put, $"{role}/candidates/a", """{"ttlSeconds":60}""")).Body!["term"]!;
        await node.SendAsync(alice, HttpMethod.Put, $"{role}/candidates/b", """{"ttlSeconds":60}""");
        foreach (var candidate in new[] { "a", "b" })
        {
            await RefuseAsync(mallory, HttpMethod.Put, $"{role}/candidates/{candidate}", """{"ttlSeconds":1}""");
            await RefuseAsync(mallory, HttpMethod.Delete, $"{role}/candidates/{candidate}");
        }

        await RefuseAsync(mallory, HttpMethod.Put, $"{role}/value", $$"""{"candidate":"a","term":{{term}},"value":"evil"}""");
        await node.SendAsync(alice, HttpMethod.Put, "/v1/groups/team/members/a", """{"ttlSeconds":60,"partitions":4}""");
        await RefuseAsync(mallory, HttpMethod.Put, "/v1/groups/team/members/a", """{"ttlSeconds":1}""");
        await RefuseAsync(mallory, HttpMethod.Delete, "/v1/groups/team/members/a");
        Assert.Equal(204, (await node.SendAsync(alice, HttpMethod.Delete, $"{role}/candidates/a")).Status);
        await RefuseAsync(mallory, HttpMethod.Delete, $"{role}/candidates/b");
    }

    private async Task<(string Alice, string Mallory)> CallersAsync()
    {
        string[] rights = ["locks:write:*", "sessions:write:*", "roles:write:*", "groups:write:*"];
        return (await node.TokenAsync("alice", rights), await node.TokenAsync("mallory", rights));
    }

    private async Task RefuseAsync(string token, HttpMethod method, string path, string? json = null, params (string Name, string Value)[] headers)
    {
        var (status, body) = await node.SendAsync(token, method, path, json, headers);
        Assert.True(status == 403 && (string?)body!["code"] == "not-allowed", $"{method} {path}: {status} {body}");
    }
}
