using Actors.Commands;
using Actors.Entities;

namespace Actors.Manual.Tests.Timers;

[Entity("seat")]
public sealed class Seat : Entity<SeatState>, IHandle<HoldSeat, bool>, IHandle<SellSeat, bool>, IHandle<FreeSeat, bool>
{
    public HandlerResult<bool> Handle(HoldSeat command)
    {
        if (State.Customer is not null) return Refuse("taken", $"Seat {Id} is taken.");
        return Update(State with { Customer = command.Customer }, true)
            .Schedule("hold", TimeSpan.FromMinutes(10), new FreeSeat());    // Or a DateTimeOffset.
    }

    public HandlerResult<bool> Handle(SellSeat command)
    {
        if (State.Customer != command.Customer) return Refuse("not-held", $"Seat {Id} is not held for you.");
        return Update(State with { IsSold = true }, true)
            .Unschedule("hold")
            .NeverExpiring();       // Removes a time to live, if the entity or its type has one.
    }

    // A timer's command is an ordinary command.
    public HandlerResult<bool> Handle(FreeSeat command) => State.IsSold ? Reply(false) : Update(new SeatState(), true);
}

public sealed record SeatState
{
    public string? Customer { get; init; }

    public bool IsSold { get; init; }
}

public sealed record HoldSeat(string Customer) : ICommand<Seat, bool>;

public sealed record SellSeat(string Customer) : ICommand<Seat, bool>;

public sealed record FreeSeat : ICommand<Seat, bool>;
