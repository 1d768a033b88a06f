using Actors.Manual.Tests.Entities;
using Actors.Sagas;

namespace Actors.Manual.Tests.Sagas;

[Saga("purchase")]
public sealed class Purchase : SagaDefinition<PurchaseInput>
{
    private static readonly SagaRetry UntilFunded = new()
    {
        Attempts = 5,
        Delay = TimeSpan.FromMinutes(1),
        DelayFactor = 2,
        DelayMax = TimeSpan.FromMinutes(10),
        RetriedCodes = ["insufficient-funds"],
    };

    protected override void Build(SagaBuilder<PurchaseInput> saga) => saga
        .Compensatable("charge", step => step
            .Do<Wallet>(x => x.Input.Buyer, x => new Pay(x.Input.Shop, x.Input.Cents))      // The entity's id, and the command.
            .Undo<Wallet>(x => x.Input.Buyer, x => new Deposit(x.Input.Cents))
            .Retry(UntilFunded)
            .RetryUndo(SagaRetry.Patient with { Attempts = 100 }))
        .Pivot("ship", step => step
            .Do<IWarehouse>((warehouse, x, cancellationToken) => warehouse.ShipAsync(x.Id, x.Input.Sku, cancellationToken))
            .Timeout(TimeSpan.FromSeconds(30)))
        .Retriable("pay-shop", step => step
            .Do<Wallet>(x => x.Input.Shop, x => new Deposit(x.Input.Cents)));
}

public sealed record PurchaseInput(string Buyer, string Shop, string Sku, long Cents) : ISagaInput<Purchase>;

public interface IWarehouse
{
    // Ships each order once, however often it is called. To refuse: throw new StepRefusedException("out-of-stock", "...").
    Task ShipAsync(string orderId, string sku, CancellationToken cancellationToken);
}

internal sealed class Warehouse : IWarehouse
{
    public Task ShipAsync(string orderId, string sku, CancellationToken cancellationToken) => sku switch
    {
        "apple" => Task.CompletedTask,
        _ => throw new StepRefusedException("out-of-stock", $"The warehouse has no {sku}."),
    };
}
