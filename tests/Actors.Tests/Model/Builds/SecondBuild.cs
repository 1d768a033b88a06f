using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Subscriptions;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Builds;

/// <summary>The same application with every change that docs/deploy-changes.md allows, and one more index.</summary>
internal sealed class SecondBuild : Build
{
    internal enum Tier
    {
        [WasNamed("silver")] Basic,
        [WasNamed("gold")] Premium,
    }

    internal override string PaidType => "payment-made";

    internal override void AddTo(ActorsBuilder actors)
    {
        actors.AddEntity<Account>().AddSaga<Order>();
        actors.Services.AddSubscriber<Copier>(Copies, options => Select(options.On<Account, PaymentMade>()));
    }

    internal override Task DepositAsync(ActorsClient actors, string id, string token, ExecuteOptions options)
        => actors.Entities.Get<Account>(id).ExecuteAsync(CreditOf(token), options);

    internal override BatchCommand ItemOf(string id, string token) => BatchCommand.For(id, CreditOf(token));

    internal override Task PlanAsync(ActorsClient actors, string id, string token, int hours)
        => actors.Entities.Get<Account>(id).ExecuteAsync(new Plan(token, hours));

    internal override Task MoveAsync(ActorsClient actors, string id, string city, string holder)
        => actors.Entities.Get<Account>(id).ExecuteAsync(new Move(city, holder));

    internal override ScheduleTarget TargetOf(string id, string token, bool reminds)
        => reminds ? ScheduleTarget.Send(id, new Remind(token, null)) : ScheduleTarget.Send(id, CreditOf(token));

    internal override Task OrderAsync(ActorsClient actors, string id, string[] accounts)
        => actors.Sagas.StartAsync<Order>(id, new Cart([.. accounts], null));

    internal override Task ApproveAsync(SagaHandle saga) => saga.SignalAsync("approval", new Approval("ada"));

    private static Credit CreditOf(string token) => new(token, 100, Tier.Premium);

    [Entity("account", Shared = true)]
    [Indexed(nameof(Books.City), nameof(Books.Holder))]
    [Indexed(nameof(Books.City), nameof(Books.Cents))]
    internal sealed class Account : Entity<Books>, IHandle<Credit, Slip>, IHandle<Plan, bool>, IHandle<Remind, Slip>, IHandle<Move, bool>
    {
        public HandlerResult<Slip> Handle(Credit command)
        {
            var (token, cents, level, currency) = command;
            Bugs.ThrowIfAny(Id, token, State.Holder);
            var next = State with { Entries = State.Entries.Add(token), Cents = State.Cents + cents, Level = level };
            return Update(next, new Slip(next.Cents, currency)).Emit(new PaymentMade(token, currency));
        }

        public HandlerResult<Slip> Handle(Remind command) => Handle(new Credit(command.Token, 1, Tier.Basic));

        public HandlerResult<bool> Handle(Plan command)
        {
            ICommand<Account> later = command.Hours % 2 == 0 ? new Remind(command.Token, "de") : CreditOf(command.Token);
            return Update(State, true).Schedule(command.Token, TimeSpan.FromHours(command.Hours), later);
        }

        public HandlerResult<bool> Handle(Move command)
            => Update(State with { City = command.City, Holder = command.Holder }, true).Emit(new Moved(command.Holder));
    }

    [RemovedMember("fax")]
    internal sealed record Books
    {
        [WasNamed("tokens")]
        public ImmutableList<string> Entries { get; init; } = [];

        public long Cents { get; init; }

        public string City { get; init; } = "";

        public string Holder { get; init; } = "";

        public Tier Level { get; init; }

        public string? Language { get; init; }

        public Limit Limit { get; init; } = new(500);
    }

    internal sealed record Limit(long Cents) : IUpgradable
    {
        public static void Upgrade(JsonObject stored)
        {
            if (stored.Remove("euros", out var euros)) stored["cents"] = (long)((decimal)euros! * 100);
        }
    }

    [WasNamed("deposit")]
    internal sealed record Credit([WasNamed("token")] string Reference, long Cents, Tier Level, string Currency = "EUR")
        : ICommand<Account, Slip>;

    internal sealed record Remind(string Token, string? Language) : ICommand<Account, Slip>;

    internal sealed record Plan(string Token, long Hours) : ICommand<Account, bool>;

    internal sealed record Move(string City, string Holder) : ICommand<Account, bool>;

    internal sealed record Slip(long Cents, string? Note = null);

    [WasNamed("paid")]
    internal sealed record PaymentMade([WasNamed("token")] string Reference, string? Currency);

    internal sealed record Moved(string Holder);

    internal sealed record Cart([WasNamed("accounts")] ImmutableArray<string> Payers, string? Voucher);

    internal sealed record Approval([WasNamed("by")] string Approver, int Votes = 1);

    [Saga("order")]
    internal sealed class Order : SagaDefinition<Cart>
    {
        protected override void Build(SagaBuilder<Cart> saga) => saga
            .ForEach("hold", x => x.Input.Payers, step => step
                .Do<Account>(x => x.Item, x => CreditOf($"{x.Id}-hold-{x.Index}"))
                .Undo<Account>(x => x.Item, x => CreditOf($"{x.Id}-release-{x.Index}"))
                .Parallelism(2)
                .Retry(Slow)
                .RetryUndo(Slow))
            .Compensatable("seat", step => step
                .DoGrain<IOrderSeatGrain>(x => x.Id, (seat, x, _) => seat.ExecuteAsync(x.Invocation))
                .UndoGrain<IOrderSeatGrain>(x => x.Id, (seat, x, _) => seat.ExecuteAsync(x.Invocation))
                .KeyLifetime(TimeSpan.FromDays(365))
                .ConcurrencyMax(1)
                .Retry(Slow)
                .RetryUndo(Slow))
            .WaitFor<Approval>("approval", TimeSpan.FromDays(365))
            .Pivot("pay", step => step.Do<Account>(x => x.Input.Payers[0], x => CreditOf($"{x.Id}-pay")).Retry(Slow));
    }

    private sealed class Copier(World world) : ISubscriber
    {
        public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            var copy = CreditOf(CopyOf(((PaymentMade)context.Data).Reference));
            await context.SendWithoutReplyAsync(world.Mirror.Id, copy, cancellationToken);
            Bugs.ThrowIfAny(world.Subscriber);
        }
    }
}
