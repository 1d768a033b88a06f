using Actors.Entities;
using Actors.Testing;

namespace Actors.Manual.Tests.Entities;

/// <summary>The examples of docs/queries.md.</summary>
[SecondTier]
public sealed class QueryTests
{
    [Fact]
    public async Task Queries_filter_sort_page_and_count()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Concert>());
        var actors = host.Client;
        var today = new DateTimeOffset(2027, 5, 1, 0, 0, 0, TimeSpan.Zero);
        await actors.Entities.Get<Concert>("sold-out").ExecuteAsync(new Announce("Berlin", 0, today.AddDays(1)));
        await actors.Entities.Get<Concert>("large").ExecuteAsync(new Announce("Berlin", 900, today.AddDays(2)));
        await actors.Entities.Get<Concert>("small").ExecuteAsync(new Announce("Berlin", 30, today.AddDays(-1)));
        await actors.Entities.Get<Concert>("abroad").ExecuteAsync(new Announce("Oslo", 50, today));
        var city = "Berlin";
        var ids = new List<string>();

        var withSeats = actors.Entities.Query<Concert>()
            .Where(concert => concert.City == city && concert.Free > 0)
            .OrderByDescending(concert => concert.Free);
        var page = await withSeats.ListAsync(limit: 20);        // Continue with cursor: page.NextCursor, until it is null.
        long count = (await withSeats.CountAsync()).Count;

        var upcoming = actors.Entities.Query<Concert>()
            .Where(concert => concert.City == city && concert.StartsAt >= today)
            .OrderBy(concert => concert.StartsAt);
        await foreach (var concert in upcoming.ListAllAsync()) ids.Add(concert.Id);

        Assert.Equal([900, 30], page.Items.Select(concert => concert.State.Free));
        Assert.Equal(2, count);
        Assert.Equal(["sold-out", "large"], ids);

        string[] cities = ["Berlin", "Oslo"];
        var nearby = actors.Entities.Query<Concert>()
            .Where(concert => cities.Contains(concert.City) && concert.Free != 0)
            .OrderByDescending(concert => concert.Free);

        Assert.Equal(["large", "abroad", "small"], (await nearby.ListAsync()).Items.Select(concert => concert.Id));

        var query = new QueryEntities { Type = "concert", Where = "city = Berlin and free > 0", OrderBy = "free desc" };
        QueryPage<EntityDescription> found = await actors.Entities.QueryAsync(query);
        QueryCount matches = await actors.Entities.CountMatchesAsync(query);

        Assert.Equal(["large", "small"], found.Items.Select(concert => concert.Id));
        Assert.Equal(2, matches.Count);
    }
}
