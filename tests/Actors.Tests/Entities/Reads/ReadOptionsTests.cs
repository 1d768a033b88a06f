using Actors.Entities;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Entities.Reads;

public sealed class ReadOptionsTests(HttpNode node) : IClassFixture<HttpNode>
{
    private static readonly ReadOptions Cached = new() { MaxAge = TimeSpan.FromMinutes(5) };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_level_gets_a_state_that_is_current_enough()
    {
        var stock = await CacheOneAndAddOneAsync("levels");

        Assert.Equal(1, await AvailableAsync(stock, Cached));
        Assert.Equal(2, await AvailableAsync(stock, null));
        Assert.Equal(2, await AvailableAsync(stock, new ReadOptions()));
        Assert.Equal(2, await AvailableAsync(stock, Cached with { MinVersion = 0 }));
        Assert.Equal(2, await AvailableAsync(stock, Cached with { MinVersion = (await stock.DescribeAsync(Cancel))!.Version }));
    }

    // A restock emits no event.
    [Fact]
    public async Task A_reader_that_only_passes_its_version_sees_changes_without_events()
    {
        var stock = await CacheOneAndAddOneAsync("progress");
        var session = new ReadOptions { MinVersion = (await stock.ReadAsync(Cached, Cancel))!.Version };

        await Eventually.HoldsAsync(async () => await AvailableAsync(stock, session) == 2);
    }

    [Fact]
    public async Task A_version_from_the_future_is_refused_and_the_copy_stays_usable()
    {
        var stock = await CacheOneAndAddOneAsync("future");

        var future = new ReadOptions { MinVersion = 1L << 50 };
        var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => stock.ReadAsync(future, Cancel));
        var (status, problem) = await node.SendAsync(HttpMethod.Get, $"/v1/entities/stock/future?minVersion={1L << 50}", null);

        Assert.Equal(ActorsErrorCode.VersionAhead, refused.Code);
        Assert.Equal((412, "version-ahead"), (status, (string)problem!["code"]!));
        Assert.Equal((await stock.ReadAsync(Cached, Cancel))!.Version, (long)problem["version"]!);
    }

    [Fact]
    public async Task A_deletion_is_read_with_its_version()
    {
        var entities = node.Host.Client.Entities;
        await entities.ExecuteAsync("document", "gone", "put", """{"value":1}""", cancellationToken: Cancel);
        await entities.ReadAsync("document", "gone", Cached, Cancel);
        var deleted = await entities.ExecuteAsync("document", "gone", "delete", "{}", cancellationToken: Cancel);

        Assert.Null(await entities.ReadAsync("document", "gone", Cached with { MinVersion = deleted.Version }, Cancel));
    }

    [Theory]
    [InlineData("maxAgeSeconds=300", 1)]
    [InlineData("maxAgeSeconds=1e300", 1)]
    [InlineData("maxAgeSeconds=0", 2)]
    [InlineData("maxAgeSeconds=300&minVersion=0", 2)]
    [InlineData("", 2)]
    public async Task The_query_chooses_the_level(string query, int available)
    {
        var id = $"{Guid.NewGuid():N}";
        await CacheOneAndAddOneAsync(id);

        var (_, entity) = await node.SendAsync(HttpMethod.Get, $"/v1/entities/stock/{id}?{query}", null);

        Assert.Equal(available, (int)entity!["state"]!["available"]!);
    }

    [Theory]
    [InlineData("maxAgeSeconds=-1")]
    [InlineData("maxAgeSeconds=NaN")]
    [InlineData("maxAgeSeconds=1,5")]
    [InlineData("maxAgeSeconds=5s")]
    [InlineData("maxAgeSeconds=")]
    [InlineData("minVersion=-1")]
    [InlineData("minVersion=99999999999999999999")]
    [InlineData("maxAge=5")]
    public async Task An_invalid_query_is_refused_by_its_name(string query)
    {
        var (status, problem) = await node.SendAsync(HttpMethod.Get, $"/v1/entities/stock/a?{query}", null);

        Assert.Equal(400, status);
        Assert.Contains($"'{query.Split('=')[0]}'", (string)problem!["detail"]!, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-1, 0)]
    [InlineData(0, -1)]
    public async Task Negative_options_are_refused(long version, int seconds)
    {
        var options = new ReadOptions { MinVersion = version, MaxAge = TimeSpan.FromSeconds(seconds) };

        var entities = node.Host.Client.Entities;
        var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => entities.ReadAsync("stock", "a", options, Cancel));

        Assert.Equal(ActorsErrorCode.InvalidRequest, refused.Code);
    }

    private static async Task<long> AvailableAsync(EntityHandle<Stock> stock, ReadOptions? options)
        => (await stock.ReadAsync(options, Cancel))!.State.Available;

    private async Task<EntityHandle<Stock>> CacheOneAndAddOneAsync(string id)
    {
        var stock = node.Host.Client.Entities.Get<Stock>(id);
        await stock.ExecuteAsync(new Restock(1), cancellationToken: Cancel);
        await stock.ReadAsync(Cached, Cancel);
        await stock.ExecuteAsync(new Restock(1), cancellationToken: Cancel);
        return stock;
    }
}
