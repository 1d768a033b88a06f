using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Microsoft.Extensions.Options;

namespace Actors.Manual.Tests.Sagas.Dunning;

[Saga("collect-invoice", RetentionDays = 400)]
public sealed class CollectInvoice(IOptions<Provider> provider) : SagaDefinition<Invoice>
{
    private static readonly SagaRetry After1And3And7Days = new()
    {
        Attempts = 4,
        Delay = TimeSpan.FromDays(1),
        DelayFactor = 3,
        DelayMax = TimeSpan.FromDays(7),
        RetriedCodes = ["card-declined"],
    };

    protected override void Build(SagaBuilder<Invoice> saga) => saga
        .Pivot("charge", step => step
            .Do(x => HttpCommand.Post($"{provider.Value.Url}/charges", new { Invoice = x.Id, x.Input.Customer, x.Input.Cents })
                .WithHeader("Idempotency-Key", $"invoice-{x.Id}-{x.Refusals}") with { RefusedStatuses = [402] })
            .Retry(After1And3And7Days)
            .Until<Payment>("paid")
            .ContinueOn("card-declined"))
        .When("unpaid", x => x.RefusalOf("charge") is not null, unpaid => unpaid
            .Retriable("suspend", step => step.Do<Customer>(x => x.Input.Customer, x => new Suspend(x.Id)))
            .WaitForOptional<Payment>("paid", TimeSpan.FromDays(365))
            .When("paid-late", x => x.HasResult("paid"), late => late
                .Retriable("reinstate", step => step.Do<Customer>(x => x.Input.Customer, x => new Reinstate(x.Id)))));
}

public sealed record Invoice(string Customer, long Cents);

public sealed record Payment(string Id);

public sealed class Provider
{
    public string Url { get; set; } = "";
}

[Entity("customer")]
public sealed class Customer : Entity<CustomerState>, IHandle<Suspend, bool>, IHandle<Reinstate, bool>
{
    public HandlerResult<bool> Handle(Suspend command) => Update(State with { Suspensions = State.Suspensions + 1 }, true);

    public HandlerResult<bool> Handle(Reinstate command) => Update(State with { Suspensions = State.Suspensions - 1 }, true);
}

public sealed record CustomerState
{
    public int Suspensions { get; init; }
}

public sealed record Suspend(string Invoice) : ICommand<Customer, bool>;

public sealed record Reinstate(string Invoice) : ICommand<Customer, bool>;
