using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;

namespace Actors.Manual.Tests.Sagas.Food;

/// <summary>The portions that a restaurant has left.</summary>
[Entity("pantry")]
public sealed class Pantry : Entity<PantryState>, IHandle<Take, string>, IHandle<PutBack, int>
{
    public HandlerResult<string> Handle(Take command)
    {
        var left = State.Portions.GetValueOrDefault(command.Dish);
        if (left == 0) return Refuse("sold-out", $"There is no {command.Dish} left.");
        return Update(State with { Portions = State.Portions.SetItem(command.Dish, left - 1) }, reply: command.Dish);
    }

    public HandlerResult<int> Handle(PutBack command)
    {
        var left = State.Portions.GetValueOrDefault(command.Dish) + command.Portions;
        return Update(State with { Portions = State.Portions.SetItem(command.Dish, left) }, reply: left);
    }
}

public sealed record PantryState
{
    public ImmutableDictionary<string, int> Portions { get; init; } = [];
}

public sealed record Take(string Dish) : ICommand<Pantry, string>;

public sealed record PutBack(string Dish, int Portions = 1) : ICommand<Pantry, int>;
