using Actors;
using Actors.Entities;
using Actors.Sagas;
using Actors.Schedules;

namespace Shop;

/// <summary>The nightly job: fills up the stock of each product that is running low.</summary>
/// <remarks>
/// A server runs it with <c>actors.AddSchedule&lt;Replenish&gt;("0 2 * * *", "Europe/Berlin")</c>. The server of this repository leaves
/// that to its operator, because it also holds other data than the shop's: see docs/schedules.md.
/// </remarks>
[Saga("replenish")]
public sealed class Replenish : SagaDefinition<Occurrence>
{
    private const int Low = 10;
    private const int Full = 100;
    private const int LoopItemsMax = 1000;

    private static readonly StepResult<Refill[]> Find = new("find");

    /// <inheritdoc/>
    protected override void Build(SagaBuilder<Occurrence> saga) => saga
        .Pivot(Find, step => step
            .Do<ActorsClient>((actors, _, cancellationToken) => FindAsync(actors, cancellationToken)))
        .ForEach("restock", x => x.Result(Find), step => step
            .Do<Stock>(x => x.Item.Sku, x => new Restock(x.Item.Quantity)));

    // Products beyond the limit of a loop wait for the next night.
    private static async Task<Refill[]> FindAsync(ActorsClient actors, CancellationToken cancellationToken) => await actors.Entities
        .ListAllAsync(new ListEntities { Type = "stock" }, cancellationToken)
        .Select(stock => stock.As<StockState>())
        .Where(stock => stock.State.Available < Low)
        .Select(stock => new Refill(stock.Id, Full - stock.State.Available))
        .Take(LoopItemsMax)
        .ToArrayAsync(cancellationToken);
}

/// <summary>The pieces to add to the stock of one product.</summary>
/// <param name="Sku">The product's SKU.</param>
/// <param name="Quantity">How many pieces.</param>
public sealed record Refill(string Sku, int Quantity);
