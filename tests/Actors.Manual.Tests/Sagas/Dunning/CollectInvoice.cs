using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Microsoft.Extensions.Options;

namespace Actors.Manual.Tests.Sagas.Dunning;

[Saga("collect-invoice", RetentionDays = 400)]
public sealed class CollectInvoice(IOptions<Provider> provider) : SagaDefinition<Invoice>
{
    public static readonly StepResult<Payment> Charge = new("charge");
    public static readonly SagaSignal<Payment> Paid = new("paid");

    private static readonly SagaRetry After1And3And7Days = new()
    {
        Attempts = 4,
        Delay = TimeSpan.FromDays(1),
        DelayFactor = 3,
        DelayMax = TimeSpan.FromDays(7),
        RetriedCodes = ["card_declined"],
    };

    protected override void Build(SagaBuilder<Invoice> saga) => saga
        .Pivot(Charge, step => step
            .Do(x => Request(x).WithHeader("Idempotency-Key", $"invoice-{Uri.EscapeDataString(x.Id)}-{x.Refusals}"))
            .Retry(After1And3And7Days)
            .Until(Paid)
            .ContinueOn("card_declined"))
        .When("unpaid", x => x.RefusalOf(Charge) is not null, unpaid => unpaid
            .Retriable("suspend", step => step.Do<Customer>(x => x.Input.Customer, x => new Suspend(x.Id)))
            .WaitForOptional(Paid, TimeSpan.FromDays(365))
            .When("paid-late", x => x.HasResult(Paid), late => late
                .Retriable("reinstate", step => step.Do<Customer>(x => x.Input.Customer, x => new Reinstate(x.Id)))));

    // These values describe the test provider. Take yours from your provider's documentation: only a 200 with "succeeded" has collected
    // the invoice, a 402 proves that no attempt has charged the card, and a key is forgotten after 24 hours.
    private HttpCommand Request(SagaContext<Invoice> x)
        => HttpCommand.Post($"{provider.Value.Url}/charges", new { Reference = x.Id, x.Input.Customer, Amount = x.Input.Cents }) with
        {
            DoneCodePath = "status",
            DoneCodes = ["succeeded"],
            RefusedStatuses = [402],
            RefusalCodePath = "error.code",
            KeyLifetime = TimeSpan.FromHours(24),
        };
}

public sealed record Invoice(string Customer, long Cents) : ISagaInput<CollectInvoice>;

public sealed record Payment(string Id);

public sealed class Provider
{
    public string Url { get; set; } = "";
}

[Entity("customer")]
public sealed class Customer : Entity<CustomerState>, IHandle<Suspend>, IHandle<Reinstate>
{
    public HandlerResult Handle(Suspend command) => Update(State with { Suspensions = State.Suspensions + 1 });

    public HandlerResult Handle(Reinstate command) => Update(State with { Suspensions = State.Suspensions - 1 });
}

public sealed record CustomerState
{
    public int Suspensions { get; init; }
}

public sealed record Suspend(string Invoice) : ICommand<Customer>;

public sealed record Reinstate(string Invoice) : ICommand<Customer>;
