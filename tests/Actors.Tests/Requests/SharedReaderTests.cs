using Shop;

namespace Actors.Tests.Requests;

/// <summary>Commands, sagas and subscriptions use the same readers as the rest of the API.</summary>
public sealed class SharedReaderTests(HttpNode node) : IClassFixture<HttpNode>
{
    [Theory]
    [InlineData("2020-12-01", 200)]
    [InlineData("2020-12-01%2008:00+02:00", 200)]
    [InlineData("01.12.2020", 400)]
    public async Task Sagas_are_filtered_by_a_time(string time, int expected)
        => Assert.Equal(expected, (await node.SendAsync(HttpMethod.Get, $"/v1/sagas?startedFrom={time}", null)).Status);

    [Fact]
    public async Task A_subscription_does_not_start_at_an_ambiguous_time()
    {
        var (_, problem) = await node.SendAsync(
            HttpMethod.Put, "/v1/subscriptions/s", """{"events":{},"to":{"pull":{}},"from":"01.12.2020 08:00"}""");
        Assert.Contains("is ambiguous", problem!["detail"]!.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_takes_a_whole_number_as_an_integer()
    {
        await node.SendAsync(HttpMethod.Post, "/v1/entities/stock/whole/commands/restock", """{"quantity":2.0}""");
        var stock = node.Host.Client.Entities.Get<Stock>("whole");
        var level = await stock.ExecuteAsync(new Restock(1), cancellationToken: TestContext.Current.CancellationToken);
        Assert.Equal(3, level.Available);
    }

    [Fact]
    public void A_secret_beside_a_whole_number_is_marked()
        => Assert.Equal("""{"count":2,"pin":"***"}""", SecretJson.Hide(SecretJson.MarkAs(typeof(Login), """{"count":2.0,"pin":"1234"}""")));

    private sealed record Login(int Count, [Secret] string Pin);
}
