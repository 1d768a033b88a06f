using Actors.Commands;
using Actors.Entities;

namespace Actors.Manual.Tests.Entities;

[Entity("concert")]
[Indexed(nameof(ConcertState.City), nameof(ConcertState.Free))]
[Indexed(nameof(ConcertState.City), nameof(ConcertState.StartsAt))]
public sealed class Concert : Entity<ConcertState>, IHandle<Announce, bool>
{
    public HandlerResult<bool> Handle(Announce command)
        => Update(new ConcertState { City = command.City, Free = command.Seats, StartsAt = command.StartsAt }, true);
}

public sealed record ConcertState
{
    public string City { get; init; } = "";

    public int Free { get; init; }

    public DateTimeOffset StartsAt { get; init; }
}

public sealed record Announce(string City, int Seats, DateTimeOffset StartsAt) : ICommand<Concert, bool>;
