using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;

namespace Actors.Manual.Tests.Sends;

[Entity("invoice")]
public sealed class Invoice : Entity<InvoiceState>, IHandle<Issue>, IHandle<Remind>
{
    public HandlerResult Handle(Issue command)
    {
        if (Exists) return Refuse("issued", $"Invoice {Id} is already issued.");
        return Update(new InvoiceState { Cents = command.Cents })
            .Send<Ledger>(command.Customer, new Book(command.Cents))
            .Start<Collect>(Id, new CollectInput(command.Customer, command.Cents));
    }

    public HandlerResult Handle(Remind command)
        => Update(State).Enqueue(new Reminder(Id), new JobOptions { Delay = TimeSpan.FromDays(14) });
}

public sealed record Remind : ICommand<Invoice>;

public sealed record Reminder(string Invoice);

public sealed record Issue(string Customer, long Cents) : ICommand<Invoice>;

// The input names its saga, as a command names its entity.
public sealed record CollectInput(string Customer, long Cents) : ISagaInput<Collect>;

public sealed record InvoiceState
{
    public long Cents { get; init; }
}

[Entity("ledger")]
public sealed class Ledger : Entity<LedgerState>, IHandle<Book>
{
    public HandlerResult Handle(Book command)
    {
        if (command.Cents == 0) return Reply();             // Changes nothing. Remove() would delete the entity.
        if (command.Cents > 1_000_000) return Refuse("too-much", "Book at most 1,000,000 cents.");
        return Update(State with { Cents = State.Cents + command.Cents });
    }
}

public sealed record Book(long Cents) : ICommand<Ledger>;

public sealed record LedgerState
{
    public long Cents { get; init; }
}

[Saga("collect")]
public sealed class Collect : SagaDefinition<CollectInput>
{
    protected override void Build(SagaBuilder<CollectInput> saga) => saga
        .Pivot("book-payment", step => step.Do<Ledger>(x => $"paid-{x.Input.Customer}", x => new Book(-x.Input.Cents)));
}
