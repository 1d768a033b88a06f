using Actors.Sagas;
using Microsoft.EntityFrameworkCore;

namespace Orders;

[Saga("fulfil")]
public sealed class Fulfil : SagaDefinition<FulfilInput>
{
    public static readonly SagaSignal<Payment> Paid = new("paid");

    protected override void Build(SagaBuilder<FulfilInput> saga) => saga
        .WaitFor(Paid, TimeSpan.FromDays(1))
        .Pivot("ship", step => step.KeyLifetime(TimeSpan.FromDays(89))
            .Do<OrdersDb>((db, x, cancel) => db.ExecuteOnceAsync(x.Invocation, () => db.ShipAsync(x.Id), cancel)));
}

public sealed record FulfilInput(string Sku) : ISagaInput<Fulfil>;
public sealed record Payment(string Reference);
