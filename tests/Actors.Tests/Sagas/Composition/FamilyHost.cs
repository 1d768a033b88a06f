using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>One node with sagas that have children and locks. Their steps write into a journal.</summary>
public sealed class FamilyHost : IAsyncLifetime
{
    internal ActorsTestHost Node { get; private set; } = null!;

    internal Journal Log { get; } = new();

    public async ValueTask InitializeAsync() => Node = SchemaHandler.Watch(await ActorsTestHost.StartAsync(
        actors => actors.AddSaga<Meal>().AddSaga<Dish>().AddSaga<Feast>().AddSaga<Refund>().AddSaga<Cook>().AddSaga<Banquet>()
            .AddSaga<Tasting>().AddSaga<Supper>().AddSaga<Party>().AddSaga<Discount>().AddEntity<Coupon>(),
        silo => silo.Services.AddSingleton(Log)));

    public ValueTask DisposeAsync() => Node.DisposeAsync();

    internal static string NewId() => $"{Guid.NewGuid():N}"[..8];

    internal static Task<SagaDescription> ActAsync(SagaHandle saga, SagaVerb verb)
        => saga.ActAsync(new ActOnSaga { Verb = verb, RequestId = NewId() }, Cancel);

    /// <summary>Waits for a state by the saga's own notices. No sweeper is needed for one, and no time passes.</summary>
    internal static async Task<SagaDescription> UntilAsync(SagaHandle saga, Func<SagaDescription, bool> condition)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        deadline.CancelAfter(Eventually.DefaultTimeout);
        string seen = "no saga";
        while (!deadline.IsCancellationRequested)
        {
            try
            {
                var now = await saga.DescribeAsync(Cancel);
                if (condition(now)) return now;
                seen = $"{now.Status} at {now.Step}, waiting for {now.WaitsFor}: {now.Error}";
            }
            catch (ActorsException exception) when (exception.Code == ActorsErrorCode.NotFound)
            {
                seen = exception.Message;
            }

            await Task.Delay(5, Cancel);
        }

        throw new TimeoutException($"'{saga.Definition}/{saga.Id}' has not reached the state. Last seen: {seen}");
    }

    internal static Task<SagaDescription> WaitingAsync(SagaHandle saga, SagaWaitReason reason)
        => UntilAsync(saga, now => now.WaitsFor == reason);

    internal static async Task<(SagaStatus Status, string? Code)> EndAsync(SagaHandle saga)
    {
        var ended = await UntilAsync(saga, now => now.IsFinal || now.Status == SagaStatus.Stuck);
        return (ended.Status, ended.Error?.Code);
    }

    internal SagaHandle Get(string definition, string id) => Node.Client.Sagas.Get(definition, id);

    /// <summary>Adds a definition in JSON with single quotes, in which SELF is its name. Returns that name.</summary>
    internal async Task<string> DefineAsync(string document)
    {
        var name = $"d{NewId()}";
        var json = document.Replace('\'', '"').Replace("SELF", name, StringComparison.Ordinal);
        var reply = await HttpNode.SendAsync(Node, HttpMethod.Put, $"/v1/saga-definitions/{name}/versions/1", json);
        Assert.True(reply.Status == 201, reply.Body?.ToJsonString());
        return name;
    }

    internal async Task<SagaHandle> StartJsonAsync(string definition, string id, string input = "{}")
    {
        var json = $"{{'input':{input}}}".Replace('\'', '"');
        var reply = await HttpNode.SendAsync(Node, HttpMethod.Put, $"/v1/sagas/{definition}/{id}", json);
        Assert.True(reply.Status == 201, reply.Body?.ToJsonString());
        return Get(definition, id);
    }

    internal sealed class Journal
    {
        private readonly ConcurrentQueue<(string Id, string Line)> _lines = [];

        /// <summary>The lines that are refused, with the id before them.</summary>
        internal ConcurrentDictionary<string, bool> Refused { get; } = [];

        internal string[] Of(string id) => [.. _lines.Where(one => one.Id == id).Select(one => one.Line)];

        internal Task<string> WriteAsync<TInput>(SagaContext<TInput> saga, string line)
            where TInput : class
        {
            if (Refused.ContainsKey($"{saga.Id} {line}")) throw new StepRefusedException("sold-out", "There is none.");
            _lines.Enqueue((saga.Id, line));
            return Task.FromResult(line);
        }
    }

    internal sealed record Go(string Choice = "");

    internal sealed record DishInput : ISagaInput<Dish>;

    internal sealed record MealInput(string[] Dishes) : ISagaInput<Meal>;

    internal sealed record FeastInput : ISagaInput<Feast>;

    internal sealed record RefundInput : ISagaInput<Refund>;

    internal sealed record CookInput(string Stove, string? Oven = null) : ISagaInput<Cook>;

    internal sealed record BanquetInput(string Hall, string Stove) : ISagaInput<Banquet>;

    /// <summary>Waits before and after its pivot.</summary>
    [Saga("dish", RetentionDays = 1)]
    internal sealed class Dish : SagaDefinition<DishInput>
    {
        internal static readonly SagaSignal<Go> Chosen = new("chosen");
        internal static readonly SagaSignal<Go> Ready = new("ready");

        protected override void Build(SagaBuilder<DishInput> saga) => saga
            .Compensatable("reserve", step => step
                .Do<Journal>((log, x, _) => log.WriteAsync(x, "reserve"))
                .Undo<Journal>((log, x, _) => log.WriteAsync(x, "release")))
            .WaitFor(Chosen, TimeSpan.FromDays(365))
            .Pivot("cook", step => step.Do<Journal>((log, x, _) => log.WriteAsync(x, "cook")))
            .WaitFor(Ready, TimeSpan.FromDays(365));
    }

    [Saga("meal")]
    internal sealed class Meal : SagaDefinition<MealInput>
    {
        private static readonly StepResult<ChildResult[]> Dishes = new("dishes");

        protected override void Build(SagaBuilder<MealInput> saga) => saga
            .ForEach(Dishes, x => x.Input.Dishes, step => step
                .DoSaga(x => x.Item, _ => new DishInput())
                .Undo<Journal>((log, x, _) => log.WriteAsync(x, $"discard {x.ItemResult(Dishes).Result(Dish.Chosen).Choice}")))
            .Pivot("serve", step => step.Do<Journal>((log, x, _) => log.WriteAsync(x, $"serve {Choices(x)}")));

        private static string Choices(SagaContext<MealInput> x)
            => string.Join(',', x.Result(Dishes).Select(dish => dish.Result(Dish.Chosen).Choice));
    }

    /// <summary>A group with a child that has a child, and a child as its undo.</summary>
    [Saga("feast")]
    internal sealed class Feast : SagaDefinition<FeastInput>
    {
        protected override void Build(SagaBuilder<FeastInput> saga) => saga
            .Parallel("prepare", group => group
                .Compensatable("meal", step => step
                    .DoSaga(x => x.Id, x => new MealInput([x.Id]))
                    .UndoSaga(x => x.Id, _ => new RefundInput()))
                .Compensatable("table", step => step
                    .Do<Journal>((log, x, _) => log.WriteAsync(x, "lay"))
                    .Undo<Journal>((log, x, _) => log.WriteAsync(x, "clear"))))
            .Pivot("bill", step => step.Do<Journal>((log, x, _) => log.WriteAsync(x, "bill")));
    }

    [Saga("refund")]
    internal sealed class Refund : SagaDefinition<RefundInput>
    {
        protected override void Build(SagaBuilder<RefundInput> saga)
            => saga.Pivot("refund", step => step.Do<Journal>((log, x, _) => log.WriteAsync(x, "refund")));
    }

    /// <summary>
    /// Holds a stove until a signal. With an oven, it then takes that too. It waits once more after it has released both.
    /// </summary>
    [Saga("cook")]
    internal sealed class Cook : SagaDefinition<CookInput>
    {
        internal static readonly SagaSignal<Go> Boiled = new("boiled");
        internal static readonly SagaSignal<Go> Eaten = new("eaten");

        protected override void Build(SagaBuilder<CookInput> saga) => saga
            .Hold("stove", x => x.Input.Stove, stove => stove
                .Compensatable("heat", step => step
                    .Do<Journal>((log, x, _) => log.WriteAsync(x, $"heat {x.FencingToken("stove")}"))
                    .Undo<Journal>((log, x, _) => log.WriteAsync(x, $"cool {x.FencingToken("stove")}")))
                .WaitFor(Boiled, TimeSpan.FromDays(365))
                .When("bakes", x => x.Input.Oven is not null, bakes => bakes
                    .Hold("oven", x => x.Input.Oven!, oven => oven
                        .Query("bake", step => step.Do<Journal>((log, x, _) => log.WriteAsync(x, "bake"))))))
            .WaitFor(Eaten, TimeSpan.FromDays(365));
    }

    internal sealed record TastingInput(string[] Dishes) : ISagaInput<Tasting>;

    /// <summary>Only its first step has something to undo.</summary>
    [Saga("tasting")]
    internal sealed class Tasting : SagaDefinition<TastingInput>
    {
        private static readonly StepResult<string> Invitation = new("invite");
        private static readonly StepResult<ChildResult[]> Dishes = new("dishes");

        protected override void Build(SagaBuilder<TastingInput> saga) => saga
            .Compensatable("table", step => step
                .Do<Journal>((log, x, _) => log.WriteAsync(x, "lay"))
                .Undo<Journal>((log, x, _) => log.WriteAsync(x, "clear")))
            .Compensatable(Invitation, step => step.Do<Journal>((log, x, _) => log.WriteAsync(x, "invite")).WithoutUndo())
            .ForEach(Dishes, x => x.Input.Dishes, step => step.DoSaga(x => x.Item, _ => new DishInput()).WithoutUndo())
            .Pivot("bill", step => step.Do<Journal>((log, x, _) => log.WriteAsync(x, "bill")));
    }

    internal sealed record SupperInput(string Stove) : ISagaInput<Supper>;

    /// <summary>Waits two hours for its stove, before and after its pivot.</summary>
    [Saga("supper")]
    internal sealed class Supper : SagaDefinition<SupperInput>
    {
        protected override void Build(SagaBuilder<SupperInput> saga) => saga
            .Hold("stove", x => x.Input.Stove, TimeSpan.FromHours(2), stove => stove
                .Compensatable("heat", step => step
                    .Do<Journal>((log, x, _) => log.WriteAsync(x, "heat"))
                    .Undo<Journal>((log, x, _) => log.WriteAsync(x, "cool"))))
            .WaitFor(Cook.Eaten, TimeSpan.FromDays(365))
            .Pivot("bill", step => step.Do<Journal>((log, x, _) => log.WriteAsync(x, "bill")))
            .Hold("again", x => x.Input.Stove, TimeSpan.FromHours(2), stove => stove
                .Retriable("clean", step => step.Do<Journal>((log, x, _) => log.WriteAsync(x, "clean"))));
    }

    internal sealed record CouponState
    {
        public bool IsUsed { get; init; }
    }

    internal sealed record UseCoupon : ICommand<Coupon>;

    internal sealed record FreeCoupon : ICommand<Coupon>;

    [Entity("coupon")]
    internal sealed class Coupon : Entity<CouponState>, IHandle<UseCoupon>, IHandle<FreeCoupon>
    {
        public HandlerResult Handle(UseCoupon command) => State.IsUsed ? Reply() : Update(new CouponState { IsUsed = true });

        public HandlerResult Handle(FreeCoupon command) => Update(new CouponState());
    }

    internal sealed record DiscountInput(string Coupon) : ISagaInput<Discount>;

    /// <summary>The input of a build that has added a member.</summary>
    internal sealed record NewerDiscountInput(string Coupon, string Note) : ISagaInput<Discount>;

    [Saga("discount")]
    internal sealed class Discount : SagaDefinition<DiscountInput>
    {
        protected override void Build(SagaBuilder<DiscountInput> saga)
            => saga.Pivot("use", step => step.Do<Coupon>(x => x.Input.Coupon, _ => new UseCoupon()));
    }

    internal sealed record PartyInput(string Coupon, string? Note = null) : ISagaInput<Party>;

    /// <summary>Lets a child use a coupon, and frees the coupon itself.</summary>
    [Saga("party")]
    internal sealed class Party : SagaDefinition<PartyInput>
    {
        protected override void Build(SagaBuilder<PartyInput> saga) => saga
            .Compensatable("discount", step => step
                .DoSaga(x => x.Id, x => InputOf(x.Input))
                .Undo<Coupon>(x => x.Id, _ => new FreeCoupon()))
            .WaitFor(Cook.Eaten, TimeSpan.FromDays(365));

        private static ISagaInput<Discount> InputOf(PartyInput party)
            => party.Note is { } note ? new NewerDiscountInput(party.Coupon, note) : new DiscountInput(party.Coupon);
    }

    /// <summary>Holds a hall while its child takes a stove.</summary>
    [Saga("banquet")]
    internal sealed class Banquet : SagaDefinition<BanquetInput>
    {
        protected override void Build(SagaBuilder<BanquetInput> saga) => saga
            .Hold("hall", x => x.Input.Hall, hall => hall
                .Pivot("cook", step => step.DoSaga(x => x.Id, x => new CookInput(x.Input.Stove))));
    }
}
