using Actors.Sagas;

namespace Actors.Tests.Stories;

/// <summary>Calls <see cref="FakeProvider"/> once.</summary>
[Saga("charge-with-own-key")]
public sealed class ChargeWithOwnKey : SagaDefinition<OwnKeyInput>
{
    protected override void Build(SagaBuilder<OwnKeyInput> saga) => saga
        .Pivot("charge", step => step
            .Do(x => Charge(x.Input).WithHeader("Idempotency-Key", $"invoice-{x.Id}"))
            .Retry(new SagaRetry { Attempts = 1 }));

    private static HttpCommand Charge(OwnKeyInput input) => HttpCommand.Post($"{ProviderTransport.Origin}{FakeProvider.Path}", input);
}

public sealed record OwnKeyInput(long Cents);
