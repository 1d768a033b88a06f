using Actors.Entities.Counters;
using Actors.Sagas;

namespace Actors.Tests.Stories;

/// <summary>Waits for a signal, reserves in the counter <c>ID-reserved</c>, charges at <see cref="FakeBank"/>, and ships.</summary>
[Saga("pay-at-bank")]
public sealed class PayAtBank : SagaDefinition<BankOrder>
{
    private static readonly SagaSignal<BankApproval> Approved = new("approved");

    protected override void Build(SagaBuilder<BankOrder> saga) => saga
        .WaitFor(Approved, TimeSpan.FromDays(365))
        .Compensatable("reserve", step => step
            .Do<Counter>(x => $"{x.Id}-reserved", _ => new Counter.Add(1))
            .Undo<Counter>(x => $"{x.Id}-reserved", _ => new Counter.Add(-1)))
        .Compensatable("charge", step => step
            .Do(x => Request(x, ProviderTransport.Origin, FakeBank.Charges))
            .Undo(x => Request(x, ProviderTransport.OtherOrigin, FakeBank.Refunds)))
        .Pivot("ship", step => step
            .Do<Counter>(x => $"{x.Id}-shipped", _ => new Counter.Add(1)));

    private static HttpCommand Request(SagaContext<BankOrder> x, string origin, string path)
    {
        var request = HttpCommand.Post($"{origin}{path}", new BankRequest(x.Id, x.Input.Before, x.Input.After));
        return request with
        {
            RefusedCodes = x.Input.DeclaresRefusals ? [FakeBank.Declined] : [],
            KeyLifetime = x.Input.DeclaresKeyLifetime ? TimeSpan.FromDays(100) : null,
        };
    }
}

/// <summary>Says how the bank behaves, and what the saga declares about it.</summary>
/// <param name="Before">The behaviour while the store is filled.</param>
/// <param name="After">The behaviour while its stories are played.</param>
/// <param name="DeclaresRefusals">Whether the requests have <c>RefusedCodes</c>.</param>
/// <param name="DeclaresKeyLifetime">Whether they have a <c>KeyLifetime</c>.</param>
public sealed record BankOrder(BankBehavior Before, BankBehavior After, bool DeclaresRefusals = false, bool DeclaresKeyLifetime = true);

public sealed record BankApproval(string By);
