using Actors.Sagas;

namespace Actors.Manual.Tests.Sagas.Food;

[Saga("order-line")]
public sealed class OrderLine : SagaDefinition<LineInput>
{
    public static readonly SagaSignal<Choice> Chosen = new("choice");
    private static readonly StepResult<string> Wanted = new("wanted");
    private static readonly StepResult<string> Substitute = new("substitute");

    public static string DishOf(ChildResult line) => line.HasResult(Wanted) ? line.Result(Wanted) : line.Result(Substitute);

    protected override void Build(SagaBuilder<LineInput> saga) => saga
        .Compensatable(Wanted, step => step
            .Do<Pantry>(x => x.Input.Restaurant, x => new Take(x.Input.Dish))
            .Undo<Pantry>(x => x.Input.Restaurant, x => new PutBack(x.Input.Dish))
            .ContinueOn("sold-out"))
        .When("sold-out", x => !x.HasResult(Wanted), soldOut => soldOut
            .Emit(x => new SubstituteWanted(x.Input.Dish))
            .WaitFor(Chosen, TimeSpan.FromMinutes(10))
            .Compensatable(Substitute, step => step
                .Do<Pantry>(x => x.Input.Restaurant, x => new Take(x.Result(Chosen).Dish))
                .Undo<Pantry>(x => x.Input.Restaurant, x => new PutBack(x.Result(Chosen).Dish))));
}

public sealed record LineInput(string Restaurant, string Dish) : ISagaInput<OrderLine>;

public sealed record Choice(string Dish);

public sealed record SubstituteWanted(string Dish);
