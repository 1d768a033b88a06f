using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Feed;
using Actors.Sagas;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>One node for sagas that compute times, take one of several signals, fail themselves and emit. Its JSON has ' for ".</summary>
public sealed class WaitHost : SharedHost
{
    internal ConcurrentQueue<Cooking> Received { get; } = new();

    internal DateTimeOffset Now => Host.Services.GetRequiredService<TimeProvider>().GetUtcNow();

    internal Task<(int Status, JsonNode? Body)> SendAsync(string request, string? body = null)
        => HttpNode.SendAsync(Host, HttpMethod.Parse(request.Split(' ')[0]), $"/v1/{request.Split(' ')[1]}", body?.Replace('\'', '"'));

    internal async Task<JsonNode> OkAsync(string request, string? body = null)
    {
        var (status, reply) = await SendAsync(request, body);
        Assert.True(status < 300, $"{request}: {status} {reply}");
        return reply!;
    }

    internal async Task<SagaDescription> RestAsync(SagaHandle saga)
    {
        await Host.SettleAsync(cancellationToken: Cancel);
        return await saga.DescribeAsync(Cancel);
    }

    internal async Task<IReadOnlyList<FeedEvent>> EventsAsync(string id, params string[] types)
    {
        var read = new ReadFeed { After = "", Kind = "saga", Prefix = id, Types = [.. types], Limit = 1000 };
        return (await Host.Client.Events.ReadAsync(read, Cancel)).Events;
    }

    protected override async Task<ActorsTestHost> StartAsync() => SchemaHandler.Watch(await ActorsTestHost.StartAsync(
        actors => actors.AddEntity<Diner>().AddSaga<Meal>().AddSaga<Banquet>().AddSaga<Dessert>(),
        silo => silo.Services.AddSingleton(Received).AddSubscriber<Waiter>("waiter", options => options.On<Meal, Cooking>().FromOldest())));

    internal sealed record MealOrder(string Card = "", string Does = "") : ISagaInput<Meal>
    {
        public double Minutes { get; init; } = 60;

        public DateTimeOffset? Deadline { get; init; }
    }

    internal sealed record Yes(DateTimeOffset ReadyAt);

    internal sealed record No(string Reason);

    internal sealed record Placed;

    internal sealed record Cooking(DateTimeOffset ReadyAt, string Note, [Secret] string Card);

    internal sealed record Served;

    [Saga("meal")]
    internal sealed class Meal : SagaDefinition<MealOrder>
    {
        internal static readonly SagaSignal<Yes> Accepted = new("accepted");
        internal static readonly SagaSignal<No> Rejected = new("rejected");
        internal static readonly SagaSignal<Placed> Open = new("open");

        protected override void Build(SagaBuilder<MealOrder> saga) => saga
            .Deadline(x => x.Input.Deadline is { } date ? SagaTime.FromDateTimeOffset(date) : TimeSpan.FromDays(30))
            .Emit(_ => new Placed())
            .Compensatable("book", step => step
                .Do<Diner>(x => x.Id, _ => new Note("booked"))
                .Undo<Diner>(x => x.Id, _ => new Note("freed")))
            .When("closed", x => x.Input.Does == "wait", closed => closed.WaitForOptional(Open, _ => TimeSpan.FromHours(1)))
            .WaitForAny("answer", x => TimeSpan.FromMinutes(x.Input.Minutes), Accepted, Rejected)
            .FailIf("rejected", x => x.HasResult(Rejected), x => x.Result(Rejected).Reason)
            .Emit(x => new Cooking(x.Result(Accepted).ReadyAt, NoteOf(x.Input.Does), x.Input.Card))
            .DelayUntil("cook", x => x.Result(Accepted).ReadyAt)
            .Pivot("serve", step => step.Do<Diner>(x => x.Id, _ => new Note("served")))
            .Emit(x => x.Input.Does == "null" ? null! : new Served());

        private static string NoteOf(string does) => does switch
        {
            "throw" => throw new InvalidOperationException("No note."),
            "large" => new string('x', 70_000),
            _ => does,
        };
    }

    internal sealed record Course(string After);

    [Saga("banquet")]
    internal sealed class Banquet : SagaDefinition<Placed>
    {
        protected override void Build(SagaBuilder<Placed> saga) => saga
            .Parallel("both", group => group.Compensatable("a", Lay).Compensatable("b", Lay))
            .Emit(_ => new Course("group"))
            .ForEach("each", _ => Enumerable.Range(0, 3), step => step
                .Do<Diner>(x => x.Id, _ => new Note("laid"))
                .Undo<Diner>(x => x.Id, _ => new Note("cleared")))
            .Emit(_ => new Course("loop"))
            .When("branch", _ => true, then => then.Emit(_ => new Course("then")), other => other.Emit(_ => new Course("otherwise")))
            .Delay("none", _ => TimeSpan.Zero)
            .Emit(_ => new Course("delay"))
            .Pivot("dessert", step => step.DoSaga(x => $"dessert-{x.Id}", _ => new Sweet()).ContinueOn("rejected"))
            .Emit(x => new Course($"child: {x.RefusalOf("dessert")}"));

        private static void Lay(SagaStepBuilder<Placed> step)
            => step.Do<Diner>(x => x.Id, _ => new Note("laid")).Undo<Diner>(x => x.Id, _ => new Note("cleared"));
    }

    internal sealed record Sweet : ISagaInput<Dessert>;

    [Saga("dessert")]
    internal sealed class Dessert : SagaDefinition<Sweet>
    {
        protected override void Build(SagaBuilder<Sweet> saga) => saga.When("none", _ => true, none => none.Fail("rejected"));
    }

    internal sealed record DinerState
    {
        public string Notes { get; init; } = "";
    }

    internal sealed record Note(string Text) : ICommand<Diner>;

    internal sealed record Refuses(string Saga, bool Starts = false, string Signal = "", string Definition = "") : ICommand<Diner>;

    [Entity("diner")]
    internal sealed class Diner : Entity<DinerState>, IHandle<Note>, IHandle<Refuses>
    {
        public HandlerResult Handle(Note command) => Update(new DinerState { Notes = $"{State.Notes} {command.Text}".Trim() });

        public HandlerResult Handle(Refuses command)
        {
            var (change, no) = (Update(State), new No("full"));
            if (command.Starts) change = change.Start(command.Saga, new MealOrder());
            if (command.Definition != "") return change.Signal(command.Definition, command.Saga, "rejected", no);
            if (command.Signal != "") return change.Signal<Meal>(command.Saga, command.Signal, no);
            return change.Signal<Meal>(command.Saga, Meal.Rejected, no);
        }
    }

    private sealed class Waiter(ConcurrentQueue<Cooking> received) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            received.Enqueue((Cooking)context.Data!);
            return Task.CompletedTask;
        }
    }
}
