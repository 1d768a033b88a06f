using Actors.Commands;
using Actors.Entities;

namespace Actors.Manual.Tests.Recipes;

[Entity("bill")]
public sealed class Bill : Entity<BillState>, IHandle<Raise>, IHandle<Settle>
{
    public HandlerResult Handle(Raise command) => Update(new BillState { Due = command.Cents });

    public HandlerResult Handle(Settle command)
        => Exists ? Update(State with { Due = State.Due - command.Cents }) : Refuse("no-bill", $"There is no bill {Id}.");
}

public sealed record BillState
{
    public long Due { get; init; }
}

public sealed record Raise(long Cents) : ICommand<Bill>;

public sealed record Settle(long Cents) : ICommand<Bill>;
