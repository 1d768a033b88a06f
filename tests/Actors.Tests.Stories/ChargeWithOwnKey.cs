using Actors.Sagas;
using Microsoft.Extensions.Configuration;

namespace Actors.Tests.Stories;

/// <summary>Calls <see cref="FakeProvider"/> once. It is a class because a definition in JSON would store the provider's port.</summary>
[Saga("charge-with-own-key")]
public sealed class ChargeWithOwnKey(IConfiguration configuration) : SagaDefinition<OwnKeyInput>
{
    protected override void Build(SagaBuilder<OwnKeyInput> saga) => saga
        .Pivot("charge", step => step
            .Do(x => Charge(x.Input).WithHeader("Idempotency-Key", $"invoice-{x.Id}"))
            .Retry(new SagaRetry { Attempts = 1 }));

    private HttpCommand Charge(OwnKeyInput input) => HttpCommand.Post($"{configuration["Actors:Http:Urls"]}{FakeProvider.Path}", input);
}

public sealed record OwnKeyInput(long Cents);
