using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Leaders;

/// <summary>What operators see of all roles at once.</summary>
[SecondTier]
public sealed class LeaderListTests
{
    [Fact]
    public async Task Roles_are_listed_with_their_candidates_and_terms_if_wanted()
    {
        await using var host = SchemaHandler.Watch(await ActorsTestHost.StartAsync());
        foreach (var candidate in (string[])["full/candidates/a", "full/candidates/b", "lone/candidates/a"])
        {
            (await host.Http.PutAsJsonAsync($"/v1/roles/{candidate}", new { }, Cancel)).EnsureSuccessStatusCode();
        }

        var roles = await ListAsync("?include=candidates,terms");
        Assert.Equal("b", (string)Assert.Single(roles[0]!["candidates"]!.AsArray())!["id"]!);
        Assert.Empty(roles[1]!["candidates"]!.AsArray());
        Assert.All(roles, role => Assert.Equal("a", (string)Assert.Single(role!["terms"]!.AsArray())!["leader"]!));
        Assert.All(await ListAsync(""), role => Assert.Null(role!["terms"]));

        async Task<JsonArray> ListAsync(string query) => JsonNode.Parse(await host.Http.GetStringAsync($"/v1/roles{query}", Cancel))!["items"]!.AsArray();
    }
}
