using Actors.Manual.Tests.Entities;
using Actors.Sagas;

namespace Actors.Manual.Tests.Sagas.Payments;

[Saga("top-up")]
public sealed class TopUp : SagaDefinition<TopUpOrder>
{
    private static readonly StepResult<string> ChargeId = new("charge");

    protected override void Build(SagaBuilder<TopUpOrder> saga) => saga
        .Compensatable(ChargeId, step => step
            .Do<ICards>((cards, x, token) => cards.ChargeAsync(x.Id, x.Input.Price, x.Invocation.IdempotencyKey, token))
            .Undo<ICards>((cards, x, token) => cards.RefundAsync(x.Result(ChargeId), x.Invocation.IdempotencyKey, token))
            .KeyLifetime(TimeSpan.FromHours(24)))
        .Pivot("credit", step => step
            .Do<Wallet>(x => x.Input.Customer, x => new Deposit(x.Input.Credit)));
}

public sealed record TopUpOrder(string Customer, long Price, long Credit) : ISagaInput<TopUp>;

public interface ICards
{
    // Returns the id of the charge. For a decline: throw new StepRefusedException("card-declined", "The card was declined.").
    Task<string> ChargeAsync(string orderId, long cents, string idempotencyKey, CancellationToken cancellationToken);

    Task RefundAsync(string chargeId, string idempotencyKey, CancellationToken cancellationToken);
}
