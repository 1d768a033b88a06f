using Actors.Sagas;

namespace Actors.Tests.Sagas;

/// <summary>A loop before the pivot and one after it. Each has several batches, and the last batch is not full.</summary>
[Saga("trip", Version = 4)]
internal sealed class SeatsSaga : SagaDefinition<Order>
{
    internal const int Pins = 5;
    internal const int Sales = 3;
    internal const int BatchSize = 2;

    private static readonly TimeSpan Shortly = TimeSpan.FromMilliseconds(1);
    private static readonly SagaRetry Quick = new() { Attempts = 3, Delay = Shortly, DelayMax = Shortly };

    internal static SagaPlan Plan { get; } = new SeatsSaga().ToBlueprint().WithDefaultRetries().Plan;

    protected override void Build(SagaBuilder<Order> saga) => saga
        .Compensatable("hall", step => step
            .Do<Account>(x => x.Id, _ => new Do("hall", 1)).Undo<Account>(x => x.Id, _ => new Undo("hall")).Retry(Quick).RetryUndo(Quick))
        .ForEach("pin", _ => Enumerable.Repeat("same", Pins), step => step
            .Do<Account>(x => x.Item, x => new Do("pin", x.Index))
            .Undo<Account>(x => x.Item, _ => new Undo("pin"))
            .Parallelism(BatchSize).Retry(Quick).RetryUndo(Quick))
        .Pivot("pay", step => step.Do<Account>(x => x.Id, _ => new Do("pay", 1)).Retry(Quick))
        .ForEach("sell", x => x.Result<Ok[]>("pin").Take(Sales), step => step
            .Do<Account>(x => x.Item.Step, x => new Do("sell", x.Index))
            .Parallelism(BatchSize).Retry(Quick));
}
