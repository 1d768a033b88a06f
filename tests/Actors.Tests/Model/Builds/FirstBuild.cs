using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Subscriptions;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Builds;

/// <summary>The application as it is deployed first. Each effect appends its token to an account, so a second effect shows.</summary>
internal sealed class FirstBuild : Build
{
    internal enum Level
    {
        Basic,
        Silver,
        Gold,
    }

    internal override string PaidType => "paid";

    internal override void AddTo(ActorsBuilder actors)
    {
        actors.AddEntity<Account>().AddSaga<Order>();
        actors.Services.AddSubscriber<Copier>(Copies, options => Select(options.On<Account, Paid>()));
    }

    internal override Task DepositAsync(ActorsClient actors, string id, string token, ExecuteOptions options)
        => actors.Entities.Get<Account>(id).ExecuteAsync(DepositOf(token), options);

    internal override BatchCommand ItemOf(string id, string token) => BatchCommand.For(id, DepositOf(token));

    internal override Task PlanAsync(ActorsClient actors, string id, string token, int hours)
        => actors.Entities.Get<Account>(id).ExecuteAsync(new Plan(token, hours));

    internal override Task MoveAsync(ActorsClient actors, string id, string city, string holder)
        => actors.Entities.Get<Account>(id).ExecuteAsync(new Move(city, holder));

    internal override ScheduleTarget TargetOf(string id, string token, bool reminds)
        => reminds ? ScheduleTarget.Send(id, new Remind(token)) : ScheduleTarget.Send(id, DepositOf(token));

    internal override Task OrderAsync(ActorsClient actors, string id, string[] accounts)
        => actors.Sagas.StartAsync<Order>(id, new Basket([.. accounts]));

    internal override Task ApproveAsync(SagaHandle saga) => saga.SignalAsync("approval", new Approval("ada"));

    private static Deposit DepositOf(string token) => new(token, 100, Level.Gold);

    [Entity("account", Shared = true)]
    [Indexed(nameof(AccountState.City), nameof(AccountState.Cents))]
    internal sealed class Account
        : Entity<AccountState>, IHandle<Deposit, Slip>, IHandle<Plan, bool>, IHandle<Remind, Slip>, IHandle<Move, bool>
    {
        public HandlerResult<Slip> Handle(Deposit command)
        {
            Bugs.ThrowIfAny(Id, command.Token, State.Holder);
            var next = State with { Tokens = State.Tokens.Add(command.Token), Cents = State.Cents + command.Cents, Level = command.Level };
            return Update(next, new Slip(next.Cents)).Emit(new Paid(command.Token));
        }

        public HandlerResult<Slip> Handle(Remind command) => Handle(new Deposit(command.Token, 1, Level.Silver));

        public HandlerResult<bool> Handle(Plan command) => Update(State, true).Schedule<Account>(
            command.Token,
            TimeSpan.FromHours(command.Hours),
            command.Hours % 2 == 0 ? new Remind(command.Token) : DepositOf(command.Token));

        public HandlerResult<bool> Handle(Move command)
            => Update(State with { City = command.City, Holder = command.Holder }, true).Emit(new Moved(command.Holder));
    }

    internal sealed record AccountState
    {
        public ImmutableList<string> Tokens { get; init; } = [];

        public int Cents { get; init; }

        public string City { get; init; } = "";

        public string Holder { get; init; } = "";

        public Level Level { get; init; }

        public string Fax { get; init; } = "0";

        public Limit Limit { get; init; } = new(5);
    }

    internal sealed record Limit(decimal Euros);

    internal sealed record Deposit(string Token, int Cents, Level Level) : ICommand<Account, Slip>;

    internal sealed record Remind(string Token) : ICommand<Account, Slip>;

    internal sealed record Plan(string Token, int Hours) : ICommand<Account, bool>;

    internal sealed record Move(string City, string Holder) : ICommand<Account, bool>;

    internal sealed record Slip(int Cents);

    internal sealed record Paid(string Token);

    internal sealed record Moved(string Holder);

    internal sealed record Basket(ImmutableArray<string> Accounts);

    internal sealed record Approval(string By);

    [Saga("order")]
    internal sealed class Order : SagaDefinition<Basket>
    {
        protected override void Build(SagaBuilder<Basket> saga) => saga
            .ForEach("hold", x => x.Input.Accounts, step => step
                .Do<Account>(x => x.Item, x => DepositOf($"{x.Id}-hold-{x.Index}"))
                .Undo<Account>(x => x.Item, x => DepositOf($"{x.Id}-release-{x.Index}"))
                .Parallelism(2)
                .Retry(Slow)
                .RetryUndo(Slow))
            .Compensatable("seat", step => step
                .Do<IGrainFactory>((grains, x, _) => grains.GetGrain<IOrderSeatGrain>(x.Id).ExecuteAsync(x.Invocation))
                .Undo<IGrainFactory>((grains, x, _) => grains.GetGrain<IOrderSeatGrain>(x.Id).ExecuteAsync(x.Invocation))
                .KeyLifetime(TimeSpan.FromDays(365))
                .Retry(Slow)
                .RetryUndo(Slow))
            .WaitFor<Approval>("approval", TimeSpan.FromDays(365))
            .Pivot("pay", step => step.Do<Account>(x => x.Input.Accounts[0], x => DepositOf($"{x.Id}-pay")).Retry(Slow));
    }

    private sealed class Copier(World world) : ISubscriber
    {
        public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            var copy = DepositOf(CopyOf(((Paid)context.Data).Token));
            await context.SendWithoutReplyAsync(world.Mirror.Id, copy, cancellationToken);
            Bugs.ThrowIfAny(world.Subscriber);
        }
    }
}
