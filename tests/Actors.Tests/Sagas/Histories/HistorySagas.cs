using Actors.Sagas;

namespace Actors.Tests.Sagas.Histories;

/// <summary>The sagas of the histories. Together they have every kind of step, and every remedy for a step in doubt.</summary>
internal static class HistorySagas
{
    internal const string Signal = "go";

    private static readonly SagaRetry Quick = new() { Attempts = 3, Delay = TimeSpan.FromSeconds(2), DelayFactor = 4 };
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static readonly SagaRetry ForDays = new()
    {
        Attempts = 3,
        Delay = TimeSpan.FromHours(2),
        DelayMax = TimeSpan.FromHours(4),
        RetriedCodes = [HistoryTargets.Declined],
    };

    private static readonly string[][] Groups = [["hotel", "flight", "car"], ["ticket", "receipt"], ["meal", "table"]];

    internal static string[] Names { get; } = ["purchase", "group", "loop", "dunning", "parent", "holder"];

    internal static void AddTo(ActorsBuilder actors) => actors
        .AddSaga<Purchase>().AddSaga<Group>().AddSaga<Loop>().AddSaga<Dunning>().AddSaga<Parent>().AddSaga<Child>().AddSaga<Holder>();

    /// <summary>Returns the members of a step's parallel group; none if it is in no group.</summary>
    internal static string[] GroupOf(string step) => Array.Find(Groups, group => group.Contains(step)) ?? [];

    private static HttpCommand Post(string host, object body)
        => HttpCommand.Post($"https://{host}.example/", body) with { KeyLifetime = TimeSpan.FromDays(1) };

    private static SagaStepBuilder<Terms> CallEntity(SagaStepBuilder<Terms> step)
        => step.Do<Account>(x => x.Id, _ => new Do("do", 1)).ConcurrencyMax(1).Retry(Quick);

    private static SagaStepBuilder<Terms> CallService(SagaStepBuilder<Terms> step) => step.Do(x => Post("bank", x.Id)).Retry(Quick);

    private static SagaStepBuilder<Terms> CallMethod(SagaStepBuilder<Terms> step)
        => step.Do<TimeProvider>((_, _, _) => Task.CompletedTask).Retry(Quick);

    private static void BookEntity(SagaStepBuilder<Terms> step)
        => CallEntity(step).Undo<Account>(x => x.Id, _ => new Undo("do")).RetryUndo(Quick);

    private static void BookService(SagaStepBuilder<Terms> step) => CallService(step).Undo(x => Post("bank", x.Id)).RetryUndo(Quick);

    private static void BookMethod(SagaStepBuilder<Terms> step)
        => CallMethod(step).Undo<TimeProvider>((_, _, _) => Task.CompletedTask).RetryUndo(Quick);

    internal sealed record Terms(int Number);

    internal sealed record ChildTerms : ISagaInput<Child>;

    internal sealed record Reserved(int Number);

    [Saga("child")]
    internal sealed class Child : SagaDefinition<ChildTerms>
    {
        protected override void Build(SagaBuilder<ChildTerms> saga) => saga
            .Compensatable("prepare", step => step.Do(x => Post("bank", x.Id)).Undo(x => Post("bank", x.Id)).Retry(Quick).RetryUndo(Quick))
            .Pivot("finish", step => step.Do<Account>(x => x.Id, _ => new Do("do", 1)).Retry(Quick));
    }

    [Saga("purchase")]
    private sealed class Purchase : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga) => saga
            .Deadline(Hour)
            .Compensatable("reserve", BookEntity)
            .Emit(x => new Reserved(x.Input.Number))
            .Compensatable("charge", step => CallService(step).Undo(x => Post("bank", x.Result<Ok>("charge"))).RetryUndo(Quick))
            .WaitForOptional<Ok>(Signal, TimeSpan.FromMinutes(10))
            .Pivot("ship", step => CallService(step))
            .Retriable("mail", step => CallMethod(step));
    }

    [Saga("group")]
    private sealed class Group : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga) => saga
            .Deadline(Hour)
            .Parallel("book", group => group
                .Compensatable("hotel", BookEntity)
                .Compensatable("flight", BookService)
                .Compensatable("car", BookMethod))
            .FailIf("too-dear", x => x.Input.Number == 0)
            .When("insured", x => x.Input.Number > 2, then => then
                .Compensatable("insure", step => CallEntity(step).Undo(x => Post("bank", x.Id)).RetryUndo(Quick)))
            .Pivot("pay", step => CallEntity(step))
            .Parallel("confirm", group => group
                .Retriable("ticket", step => CallService(step))
                .Retriable("receipt", step => CallEntity(step)));
    }

    [Saga("loop")]
    private sealed class Loop : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga) => saga
            .ForEach("pay", x => Enumerable.Range(0, x.Input.Number), step => step
                .Do(x => Post("bank", x.Item))
                .Undo(x => Post(x.Item % 2 == 0 ? "refunds" : "bank", x.Item) with { DoneStatuses = x.Item == 1 ? [404] : [] })
                .Parallelism(3).Retry(Quick).RetryUndo(Quick))
            .Pivot("fee", step => CallService(step))
            .ForEach("mail", _ => Enumerable.Range(0, 2), step => step.Do(x => Post("mail", x.Item)).Parallelism(2).Retry(Quick));
    }

    [Saga("dunning")]
    private sealed class Dunning : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga) => saga
            .Compensatable("coupon", step => BookEntity(step.ContinueOn(HistoryTargets.Declined)))
            .Compensatable("charge", step => step
                .Do(x => Post("bank", x.Refusals))
                .Undo(x => Post("bank", x.Id))
                .Retry(ForDays).RetryUndo(Quick).Until<Ok>(Signal).ContinueOn(HistoryTargets.Declined))
            .Delay("grace", Hour)
            .Pivot("close", step => CallService(step));
    }

    [Saga("parent")]
    private sealed class Parent : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga) => saga
            .Hold("hall", _ => "a", hall => hall
                .Parallel("prepare", group => group
                    .Compensatable("meal", step => step
                        .DoSaga(x => $"{x.Id}-meal", _ => new ChildTerms())
                        .Undo(x => Post("bank", x.Id)).Retry(Quick).RetryUndo(Quick))
                    .Compensatable("table", BookService)))
            .ForEach("guests", x => Enumerable.Range(0, x.Input.Number % 3), step => step
                .DoSaga(x => $"{x.Id}-{x.Item}", _ => new ChildTerms())
                .Undo(x => Post("bank", x.Item))
                .Parallelism(2).Retry(Quick).RetryUndo(Quick))
            .Pivot("bill", step => CallEntity(step));
    }

    /// <summary>Takes two locks, in an order that depends on its input. Two of these sagas can deadlock.</summary>
    [Saga("holder")]
    private sealed class Holder : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga) => saga
            .Deadline(Hour)
            .Hold("outer", x => x.Input.Number % 2 == 0 ? "a" : "b", outer => outer
                .Compensatable("heat", BookService)
                .Hold("inner", x => x.Input.Number % 2 == 0 ? "b" : "a", inner => inner.Compensatable("bake", BookEntity)))
            .Pivot("serve", step => CallService(step));
    }
}
