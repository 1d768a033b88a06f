using Actors.Entities;
using Actors.Tests.Support;

namespace Actors.Tests.Model.Features;

/// <summary>Queries by an indexed member, whose index the second build replaces.</summary>
internal sealed class Queries : Feature
{
    private static readonly string[] Cities = ["Berlin", "Oslo", "Paris"];

    private static readonly (string Where, string? OrderBy, string[] Cities)[] Filters =
    [
        ("city = Berlin", null, ["Berlin"]),
        ("city = Oslo", null, ["Oslo"]),
        ("city != Berlin and city != ''", "city desc", ["Oslo", "Paris"]),
        ("city in (Paris, Berlin, null) and cents != null", "cents", ["Berlin", "Paris"]),
        ("city not in (Oslo, '')", null, ["Berlin", "Paris"]),
    ];

    [Step(3)]
    internal async Task Move(ModelAccount account, int choice)
    {
        var target = choice % 5 == 0 ? World.Mirror : account;
        var holder = World.NewName("holder");
        target.City = Cities[choice % Cities.Length];
        target.Holders.Add(holder);
        await World.CallerOf(choice).MoveAsync(Client, target.Id, target.City, holder);
    }

    [Step]
    internal async Task Query(ModelAccount account, int choice)
    {
        var (where, orderBy, cities) = Filters[choice % Filters.Length];
        var found = await Eventually.ReadAsync(() => FindAsync(where, orderBy), ids => ids is not null, "the index is built");
        var expected = World.Customers.Append(World.Mirror).Where(one => cities.Contains(one.City)).Select(one => one.Id);
        World.Require(
            found!.Order().SequenceEqual(expected.Order()), "A query agrees with the states", $"{where}: {string.Join(' ', found!)}");
    }

    internal override async Task CheckAsync()
    {
        for (var filter = 0; filter < Filters.Length; filter++) await Query(World.Mirror, filter);
    }

    private async Task<string[]?> FindAsync(string where, string? orderBy)
    {
        try
        {
            var page = await Client.Entities.QueryAsync(new QueryEntities { Type = "account", Where = where, OrderBy = orderBy });
            World.Require(page.Unreadable.IsEmpty, "Each state can be read", string.Join(' ', page.Unreadable));
            return [.. page.Items.Select(entity => entity.Id)];
        }
        catch (ActorsException exception) when (exception.Code == ActorsErrorCode.IndexBuilding)
        {
            return null;
        }
    }
}
