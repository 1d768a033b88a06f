using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;

namespace Actors.Benchmarks.Apps;

/// <summary>What overdue timers and sagas ring, and what callers touch meanwhile.</summary>
[Entity("bell")]
internal sealed class Bell : Entity<BellState>, IHandle<SetBell, bool>, IHandle<RingBell, bool>, IHandle<TouchBell, bool>
{
    public HandlerResult<bool> Handle(SetBell command) => Update(State, true).Schedule("ring", command.At, new RingBell());

    public HandlerResult<bool> Handle(RingBell command)
    {
        BacklogLoad.Arrive();
        return Update(new BellState { Changes = State.Changes + 1 }, true);
    }

    public HandlerResult<bool> Handle(TouchBell command) => Update(new BellState { Changes = State.Changes + 1 }, true);
}

internal sealed record BellState
{
    public int Changes { get; init; }
}

internal sealed record SetBell(DateTimeOffset At) : ICommand<Bell, bool>;

internal sealed record RingBell : ICommand<Bell, bool>;

internal sealed record TouchBell : ICommand<Bell, bool>;

/// <summary>Sleeps as long as the benchmark delays its other work, and then rings a bell of its own.</summary>
[Saga("late-ring")]
internal sealed class LateRing : SagaDefinition<Ping>
{
    protected override void Build(SagaBuilder<Ping> saga) => saga
        .Delay("sleep", TimeSpan.FromSeconds(5))
        .Pivot("ring", step => step.Do<Bell>(x => x.Id, _ => new RingBell()));
}
