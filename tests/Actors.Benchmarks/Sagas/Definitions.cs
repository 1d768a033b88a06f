using Actors.Benchmarks.Grains;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;

namespace Actors.Benchmarks.Sagas;

[Saga("three-steps")]
public sealed class ThreeSteps : SagaDefinition<Job>
{
    protected override void Build(SagaBuilder<Job> saga) => saga
        .Compensatable("first", step => step.Do<Tally>(x => x.Input.Target(0), _ => new Count(1)).Undo<Tally>(x => x.Input.Target(0), _ => new Count(-1)))
        .Compensatable("second", step => step.Do<Tally>(x => x.Input.Target(1), _ => new Count(1)).Undo<Tally>(x => x.Input.Target(1), _ => new Count(-1)))
        .Pivot("third", step => step.Do<Tally>(x => x.Input.Target(2), _ => new Count(1)));
}

[Saga("awaits-approval")]
public sealed class AwaitsApproval : SagaDefinition<Job>
{
    protected override void Build(SagaBuilder<Job> saga) => saga
        .WaitFor<Job>("approval", TimeSpan.FromDays(30))
        .Pivot("count", step => step.Do<Tally>(x => x.Input.Target(0), _ => new Count(1)));
}

/// <summary>The input of a saga. Each caller has participants of its own, so that no side waits for a row.</summary>
public sealed record Job(int Caller)
{
    internal const int Steps = 3;
    internal const string Prefix = "tally-";

    internal string Target(int step) => $"{Prefix}{Caller}-{step}";
}

/// <summary>A participant with the state of a <see cref="Sample"/>.</summary>
[Entity("tally")]
public sealed class Tally : Entity<TallyState>, IHandle<Count, Counted>
{
    public HandlerResult<Counted> Handle(Count command) => Update(State with { Number = State.Number + command.By }, new Counted(State.Number + command.By));
}

public sealed record Count(int By) : ICommand<Tally, Counted>;

public sealed record Counted(long Number);

public sealed record TallyState
{
    public long Number { get; init; }

    public string Text { get; init; } = Sample.Padding;
}
