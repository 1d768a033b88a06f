using Actors.Sagas;
using Actors.Tests.Requests;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace Actors.Tests.Erasure;

/// <summary>An unset variable must not widen a change to all sagas of a definition.</summary>
public sealed class EmptyPrefixTests(HttpNode node) : IClassFixture<HttpNode>
{
    private const string Definition = "place-order";

    [Theory]
    [InlineData("POST", "/purge", "&prefix=", 400)]
    [InlineData("POST", "/purge", "&prefix", 400)]
    [InlineData("POST", "/actions/retry", "&prefix=", 400)]
    [InlineData("POST", "/purge", "", 200)]
    [InlineData("POST", "/purge", "&prefix=a", 200)]
    [InlineData("POST", "/actions/retry", "", 200)]
    [InlineData("GET", "", "&prefix=", 200)]
    [InlineData("GET", "/count", "&prefix=", 200)]
    public async Task Only_reads_accept_an_empty_prefix(string method, string path, string prefix, int expected)
    {
        var (status, _) = await node.SendAsync(HttpMethod.Parse(method), $"/v1/sagas{path}?definition={Definition}{prefix}", json: null);

        Assert.Equal(expected, status);
    }

    [Theory]
    [InlineData("")]
    [InlineData(null)]
    public async Task A_purge_refuses_a_prefix_that_was_set_to_nothing(string? prefix)
    {
        var filter = new ListSagas { Prefix = prefix! } with { Definition = Definition };

        var refused = await Assert.ThrowsAsync<ActorsException>(() => node.Host.Client.Sagas.PurgeAsync(filter, cancellationToken: Cancel));

        Assert.Equal(ActorsErrorCode.InvalidRequest, refused.Code);
    }

    [Fact]
    public async Task A_filter_without_a_prefix_can_pass_through_a_grain_call()
    {
        var serializer = node.Host.Services.GetRequiredService<Serializer>();
        var filter = serializer.Deserialize<ListSagas>(serializer.SerializeToArray(new ListSagas { Definition = Definition }))!;

        Assert.Equal(0, (await node.Host.Client.Sagas.PurgeAsync(filter, cancellationToken: Cancel)).Purged);
    }

    [Fact]
    public void An_empty_prefix_equals_none() => Assert.Equal(new ListSagas(), new ListSagas { Prefix = "" });
}
