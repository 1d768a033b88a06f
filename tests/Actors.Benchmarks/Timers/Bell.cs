using Actors.Commands;
using Actors.Entities;

namespace Actors.Benchmarks.Timers;

/// <summary>An entity with one timer, whose command changes the state and says when it was due.</summary>
[Entity("bell")]
internal sealed class Bell : Entity<BellState>, IHandle<SetBell, bool>, IHandle<RingBell, bool>
{
    public HandlerResult<bool> Handle(SetBell command) => Update(State, true).Schedule("ring", command.At, new RingBell(command.At));

    public HandlerResult<bool> Handle(RingBell command)
        => Update(State with { Rung = State.Rung + 1 }, true).Emit(new BellRung(command.DueAt));
}

internal sealed record BellState
{
    public int Rung { get; init; }
}

internal sealed record SetBell(DateTimeOffset At) : ICommand<Bell, bool>;

internal sealed record RingBell(DateTimeOffset DueAt) : ICommand<Bell, bool>;

internal sealed record BellRung(DateTimeOffset DueAt);
