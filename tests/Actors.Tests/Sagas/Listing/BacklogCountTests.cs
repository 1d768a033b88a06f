using Actors.Attempts;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Pages;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Sagas;

/// <summary>What the regular counts read of a backlog. Their clock stands still unless a test moves it.</summary>
public sealed class BacklogCountTests : IAsyncLifetime
{
    private const int Many = BacklogCounts.Cap + 5;

    private readonly FakeTimeProvider _time = new();
    private readonly MemoryDatabase _database = new(TimeProvider.System);
    private ActorsTestHost _host = null!;
    private int _stored;

    private StoreListings Store => _host.Services.GetRequiredService<StoreListings>();

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(_database));

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        await _database.DisposeAsync();
    }

    [Fact]
    public async Task A_large_number_is_counted_in_full_once_a_minute()
    {
        var counts = new BacklogCounts(Store, _time);
        await StoreAsync("large", Many);
        Assert.Equal(Many, await CountAsync(counts, "large"));

        await StoreAsync("large", 1);
        Assert.Equal(Many, await CountAsync(counts, "large"));

        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(Many + 1, await CountAsync(counts, "large"));
    }

    [Fact]
    public async Task A_small_number_is_counted_on_every_call_beside_a_large_one()
    {
        var counts = new BacklogCounts(Store, _time);
        await StoreAsync("large", Many);
        await StoreAsync("small", 2);
        Assert.Equal(2, await CountAsync(counts, "small"));

        await StoreAsync("small", 1);

        Assert.Equal(3, await CountAsync(counts, "small"));
    }

    private static async Task<long> CountAsync(BacklogCounts counts, string name)
        => (await counts.CountAsync(SagaSearch.NamesOf(SagaSearch.Unfinished))).Single(count => count.Kind == SagaKeys.Kind(name)).Count;

    /// <summary>Stores paused rows, which no silo continues. Their keys follow all earlier ones.</summary>
    private async Task StoreAsync(string name, int count)
    {
        var saga = ListedNode.Saga(name, SagaStatus.Paused, ListedNode.Origin);
        var (state, facets) = (StateJson.Write(saga), SagaFacets.Of(saga));
        var writes = Enumerable.Range(_stored, count).Select(number => new RecordWrite
        {
            Key = RecordKey.Create(SagaKeys.Kind(name), $"{number:00000}"),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            State = state,
            Status = facets.Status,
            Tags = facets.Tags,
            Start = saga.StartedAt.UtcTicks,
        });
        _stored += count;
        var store = _host.Services.GetRequiredService<RecordStore>();
        Assert.All(await Task.WhenAll(writes.Select(store.CommitAsync)), result => Assert.Equal(WriteResult.Committed, result));
    }
}
