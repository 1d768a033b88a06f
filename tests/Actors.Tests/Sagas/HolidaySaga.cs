using Actors.Sagas;

namespace Actors.Tests.Sagas;

/// <summary>Every shape: a deadline, parallel groups before and after the pivot, and a condition with a wait.</summary>
[Saga("holiday")]
internal sealed class HolidaySaga : SagaDefinition<Order>
{
    private static readonly SagaRetry Quick = new() { Attempts = 3, Delay = TimeSpan.FromMilliseconds(1), DelayMax = TimeSpan.FromMilliseconds(1) };

    internal static SagaPlan Plan { get; } = new HolidaySaga().ToBlueprint().WithDefaultRetries().Plan;

    protected override void Build(SagaBuilder<Order> saga) => saga
        .Deadline(TimeSpan.FromDays(3))
        .Parallel("book", group => group
            .Compensatable("hotel", Book("hotel"))
            .Compensatable("flight", Book("flight"))
            .Compensatable("car", Book("car")))
        .When("expensive", x => x.Input.Amount > 100,
            then => then.Compensatable("insurance", Book("insurance")).WaitFor<Ok>("approval", TimeSpan.FromDays(7)),
            otherwise => otherwise.Compensatable("voucher", Book("voucher")))
        .Pivot("pay", Call("pay"))
        .Parallel("confirm", group => group.Retriable("ticket", Call("ticket")).Retriable("mail", Call("mail")));

    private static Action<SagaStepBuilder<Order>> Call(string name) => step => step.Do<Account>(x => x.Id, x => new Do(name, x.Input.Amount)).Retry(Quick);

    private static Action<SagaStepBuilder<Order>> Book(string name) => step => Call(name)(step.Undo<Account>(x => x.Id, _ => new Undo(name)).RetryUndo(Quick));
}
