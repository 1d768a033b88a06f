using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Sagas;

namespace Actors.Tests.Contracts;

/// <summary>The first build of an application.</summary>
internal static class First
{
    internal enum Level
    {
        Basic,
        Gold,
    }

    [Entity("guest")]
    internal sealed class Guest : Entity<GuestState>, IHandle<Register, string>, IHandle<Visit, string>
    {
        public HandlerResult<string> Handle(Register command)
            => Update(new GuestState { Name = command.Name, Level = Level.Gold }, command.Name).Emit(new Registered(command.Name));

        public HandlerResult<string> Handle(Visit command) => Update(State with { Visits = State.Visits + 1 }, State.Name);
    }

    internal sealed record GuestState
    {
        public string Name { get; init; } = "";

        public Level Level { get; init; }

        public int Visits { get; init; }
    }

    internal sealed record Register(string Name) : ICommand<Guest, string>;

    internal sealed record Visit : ICommand<Guest, string>;

    internal sealed record Registered(string Name);

    internal sealed record Pay(long Total);

    [Saga("pay")]
    internal sealed class Payment : SagaDefinition<Pay>
    {
        protected override void Build(SagaBuilder<Pay> saga) => saga
            .WaitFor<Pay>("go", TimeSpan.FromDays(1))
            .Pivot("count", step => step.Do<Counter>(x => x.Id, x => new Counter.Add(x.Input.Total)));
    }

    [Saga("tip")]
    internal sealed class Tip : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga) => Shared.Tip(saga, x => x.Result<Pay>("tip").Total);
    }
}

/// <summary>A build that has renamed members and declares nothing.</summary>
internal static class Careless
{
    internal enum Level
    {
        Basic,
        Premium,
    }

    [Entity("guest")]
    internal sealed class Guest : Entity<GuestState>, IHandle<Register, string>, IHandle<Visit, string>
    {
        public HandlerResult<string> Handle(Register command) => Update(new GuestState { FullName = command.Name }, command.Name);

        public HandlerResult<string> Handle(Visit command) => Update(State with { Visits = State.Visits + 1 }, State.FullName);
    }

    internal sealed record GuestState
    {
        public string FullName { get; init; } = "";

        public Level Level { get; init; }

        public int Visits { get; init; }
    }

    internal sealed record Register(string Name) : ICommand<Guest, string>;

    internal sealed record Visit : ICommand<Guest, string>;

    internal sealed record Registered(string FullName);

    internal sealed record Pay(long Amount);

    [Saga("pay")]
    internal sealed class Payment : SagaDefinition<Pay>
    {
        protected override void Build(SagaBuilder<Pay> saga) => saga
            .WaitFor<Pay>("go", TimeSpan.FromDays(1))
            .Pivot("count", step => step.Do<Counter>(x => x.Id, x => new Counter.Add(x.Input.Amount)));
    }

    [Saga("tip")]
    internal sealed class Tip : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga) => Shared.Tip(saga, x => x.Result<Pay>("tip").Amount);
    }
}

/// <summary>The same changes with their declarations. A command and an event are renamed too.</summary>
internal static class Careful
{
    internal enum Level
    {
        Basic,
        [WasNamed("gold")] Premium,
    }

    [Entity("guest")]
    internal sealed class Guest : Entity<GuestState>, IHandle<SignUp, string>, IHandle<Visit, string>
    {
        public HandlerResult<string> Handle(SignUp command)
        {
            var signedUp = new SignedUp(command.FullName);
            return Update(new GuestState { FullName = command.FullName }, command.FullName).Emit(signedUp with { FullName = Id });
        }

        public HandlerResult<string> Handle(Visit command) => Update(State with { Visits = State.Visits + 1 }, State.FullName);
    }

    internal sealed record GuestState
    {
        [WasNamed("name")]
        public string FullName { get; init; } = "";

        public Level Level { get; init; }

        public int Visits { get; init; }
    }

    [WasNamed("Register")]
    internal sealed record SignUp([WasNamed("name")] string FullName) : ICommand<Guest, string>;

    internal sealed record Visit : ICommand<Guest, string>;

    [WasNamed("Registered")]
    internal sealed record SignedUp([WasNamed("name")] string FullName);

    internal sealed record Pay([WasNamed("total")] long Amount);

    [Saga("pay")]
    internal sealed class Payment : SagaDefinition<Pay>
    {
        protected override void Build(SagaBuilder<Pay> saga) => saga
            .WaitFor<Pay>("go", TimeSpan.FromDays(1))
            .Pivot("count", step => step.Do<Counter>(x => x.Id, x => new Counter.Add(x.Input.Amount)));
    }

    [Saga("tip")]
    internal sealed class Tip : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga) => Shared.Tip(saga, x => x.Result<Pay>("tip").Amount);
    }
}

internal sealed record Empty;

internal static class Shared
{
    /// <summary>A method reads a signal that arrived under another build. It would compensate after its only attempt.</summary>
    internal static void Tip(SagaBuilder<Empty> saga, Func<SagaContext<Empty>, long> amount) => saga
        .WaitFor<First.Pay>("tip", TimeSpan.FromDays(1))
        .WaitFor<Empty>("go", TimeSpan.FromDays(1))
        .Query("read", step => step.Do<TimeProvider, long>((_, x, _) => Task.FromResult(amount(x))).Retry(new SagaRetry { Attempts = 1 }));

    /// <summary>The same in every build. It would compensate at the first refusal.</summary>
    [Saga("visit")]
    internal sealed class VisitGuest : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga)
            => saga.Pivot("visit", step => step.Do<First.Guest>(x => x.Id, _ => new First.Visit()));
    }
}
