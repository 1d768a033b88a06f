using Actors.Sagas;

namespace Actors.Manual.Tests.Operations;

public sealed record CheckCompanyInput(string Number);

[Saga("check-company")]
public sealed class CheckCompany : SagaDefinition<CheckCompanyInput>
{
    protected override void Build(SagaBuilder<CheckCompanyInput> saga)
    {
        saga.Query("look-up", step => step
            .Do(x => HttpCommand.Get($"https://register.example/companies/{x.Input.Number}"))
            .RateLimit("companies", perSecond: 10));
    }
}
