using Actors.Entities;
using Actors.Tests.Support;

namespace Actors.Tests.Model.Features;

/// <summary>Queries by an indexed member, whose index the second build replaces.</summary>
internal sealed class Queries : Feature
{
    private static readonly string[] Cities = ["Berlin", "Oslo"];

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
        var city = Cities[choice % Cities.Length];
        var found = await Eventually.ReadAsync(() => FindAsync(city), ids => ids is not null, "the index is built");
        var expected = World.Customers.Append(World.Mirror).Where(one => one.City == city).Select(one => one.Id);
        World.Require(
            found!.Order().SequenceEqual(expected.Order()), "A query agrees with the states", $"{city}: {string.Join(' ', found!)}");
    }

    internal override async Task CheckAsync()
    {
        for (var city = 0; city < Cities.Length; city++) await Query(World.Mirror, city);
    }

    private async Task<string[]?> FindAsync(string city)
    {
        try
        {
            var page = await Client.Entities.QueryAsync(new QueryEntities { Type = "account", Where = $"city = {city}" });
            World.Require(page.Unreadable.IsEmpty, "Each state can be read", string.Join(' ', page.Unreadable));
            return [.. page.Items.Select(entity => entity.Id)];
        }
        catch (ActorsException exception) when (exception.Code == ActorsErrorCode.IndexBuilding)
        {
            return null;
        }
    }
}
