using Actors.Manual.Tests.Entities;
using Actors.Sagas;
using Microsoft.Extensions.Options;

namespace Actors.Manual.Tests.Sagas;

[Saga("split-bill")]
public sealed class SplitBill(IOptions<Billing> billing) : SagaDefinition<BillInput>
{
    protected override void Build(SagaBuilder<BillInput> saga) => saga
        .ForEach("collect", x => x.Input.Shares, step => step
            .Do<Wallet>(x => x.Item.Guest, x => new Pay(billing.Value.Restaurant, x.Item.Cents))
            .Undo<Wallet>(x => x.Item.Guest, x => new Deposit(x.Item.Cents))
            .Parallelism(5))
        .Pivot("pay", step => step
            .Do<Wallet>(_ => billing.Value.Restaurant, x => new Deposit(x.Input.Shares.Sum(share => share.Cents))));
}

public sealed record BillInput(IReadOnlyList<Share> Shares);

public sealed record Share(string Guest, long Cents);

public sealed class Billing
{
    public string Restaurant { get; set; } = "";
}
