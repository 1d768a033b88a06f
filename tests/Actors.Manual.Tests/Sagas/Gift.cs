using Actors.Manual.Tests.Entities;
using Actors.Sagas;

namespace Actors.Manual.Tests.Sagas;

[Saga("gift")]
public sealed class Gift : SagaDefinition<GiftInput>
{
    protected override void Build(SagaBuilder<GiftInput> saga) => saga
        .Compensatable("take", step => step
            .Do<Wallet>(x => x.Input.From, x => new Pay(x.Input.To, x.Input.Cents))     // The entity's id, and the command.
            .Undo<Wallet>(x => x.Input.From, x => new Deposit(x.Input.Cents)))
        .Pivot("give", step => step
            .Do<Wallet>(x => x.Input.To, x => new Deposit(x.Input.Cents)));
}

public sealed record GiftInput(string From, string To, long Cents) : ISagaInput<Gift>;
