using Actors.Sagas;

namespace Actors.Manual.Tests.Sagas.Food;

[Saga("food-order")]
public sealed class FoodOrder : SagaDefinition<OrderInput>
{
    public static readonly SagaSignal<Accepted> Yes = new("accepted");
    public static readonly SagaSignal<Rejected> No = new("rejected");
    public static readonly SagaSignal<Cooked> Done = new("cooked");
    private static readonly StepResult<ChildResult[]> Lines = new("lines");

    protected override void Build(SagaBuilder<OrderInput> saga) => saga
        .WaitForAny("answer", TimeSpan.FromMinutes(5), Yes, No)
        .FailIf("rejected", x => x.HasResult(No), x => x.Result(No).Reason)
        .Emit(_ => new OrderAccepted())
        .ForEach(Lines, x => x.Input.Dishes, step => step
            .DoSaga(x => $"{x.Id}-{x.Index}", x => new LineInput(x.Input.Restaurant, x.Item))   // The child's id, and its input.
            .Undo<Pantry>(x => x.Input.Restaurant, x => new PutBack(OrderLine.DishOf(x.ItemResult(Lines)))))
        .Hold("kitchen", x => $"kitchen-{x.Input.Restaurant}", permits: 3, kitchen => kitchen
            .Pivot("cook", step => step
                .Do<IKitchen>((cooks, x, _) => cooks.StartAsync(x.Id, DishesOf(x), x.FencingToken("kitchen"))))
            .Emit(x => new OrderCooking(DishesOf(x)))
            .WaitFor(Done, x => TimeSpan.FromMinutes(x.Result(Yes).Minutes + 30)))
        .Emit(_ => new OrderReady());

    private static string[] DishesOf(SagaContext<OrderInput> x) => [.. x.Result(Lines).Select(OrderLine.DishOf)];
}

public sealed record OrderInput(string Restaurant, string[] Dishes) : ISagaInput<FoodOrder>;

public sealed record Accepted(int Minutes);

public sealed record Rejected(string Reason);

public sealed record Cooked;

public sealed record OrderAccepted;

public sealed record OrderCooking(string[] Dishes);

public sealed record OrderReady;

public interface IKitchen
{
    // Starts each order once, however often it is called.
    Task StartAsync(string orderId, string[] dishes, long fencingToken);
}
