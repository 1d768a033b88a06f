using Actors.EntityFrameworkCore;
using Actors.Sagas;
using Actors.Tests.EntityFramework;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>Tickets that the application of <see cref="Outboxes"/> starts, confirms and cancels, also twice and late.</summary>
internal sealed class SagaMessages : Feature
{
    private readonly List<Expected> _open = [];

    private Outbox<Books> Outbox => World.Host.Services.GetRequiredService<Outbox<Books>>();

    internal override void AddTo(ActorsBuilder actors) => actors.AddSaga<Ticket>();

    [Step]
    internal async Task Open(ModelAccount account, int choice)
    {
        var ticket = new Expected(World.NewName("ticket"));
        _open.Add(ticket);
        if (choice % 3 == 0) World.Host.LoseReply(ticket.Id);
        await SaveAsync(books => books.StartSaga(ticket.Id, new Request()));
        for (var rest = choice; rest > 0; rest /= 6) await SaveAsync(books => Add(books, ticket, rest));
    }

    internal override async Task<bool> RepairAsync()
    {
        await using var books = NewContext();
        return await books.Set<OutboxMessage>().AnyAsync(message => message.DueAt != OutboxMessage.Never);
    }

    internal override async Task CheckAsync()
    {
        var failed = await Outbox.ListFailedAsync(limit: 1000);
        foreach (var ticket in _open)
        {
            var saga = Client.Sagas.Get<Ticket>(ticket.Id);
            var own = failed.Where(message => message.Key == ticket.Id).ToList();
            var isCancelled = (await saga.DescribeAsync()).Direction == SagaDirection.Backward;
            var actual = $"{isCancelled} {string.Join(' ', own.Select(message => message.ErrorCode))}";
            var end = $"{ticket.IsCancelled} {string.Join(' ', ticket.Failures)}";
            World.Require(actual == end, "A message to a saga takes effect or is shown as failed", $"{ticket.Id}: '{actual}', not '{end}'");
            foreach (var message in own) await Outbox.DropAsync(message.Id);
        }

        _open.Clear();
    }

    private static void Add(Books books, Expected ticket, int choice)
    {
        var drops = choice % 2 == 0;
        switch (choice % 3)
        {
            case 0:
                books.StartSaga(ticket.Id, new Request(), dropIfStarted: drops);
                if (!drops) ticket.Failures.Add("saga-id-taken");
                break;
            case 1:
                books.SignalSaga<Ticket>(ticket.Id, Ticket.Confirmed, new Confirmation(), dropIfLate: drops);
                if (!drops && (ticket.IsConfirmed || ticket.IsCancelled)) ticket.Failures.Add("signal-refused");
                ticket.IsConfirmed = true;
                break;
            default:
                books.CancelSaga<Ticket>(ticket.Id, dropIfLate: drops);
                ticket.IsCancelled = true;
                break;
        }
    }

    private async Task SaveAsync(Action<Books> add)
    {
        await using var books = NewContext();
        add(books);
        await books.SaveChangesAsync();
    }

    private Books NewContext() => World.Host.Services.GetRequiredService<IDbContextFactory<Books>>().CreateDbContext();

    internal sealed record Request : ISagaInput<Ticket>;

    internal sealed record Confirmation;

    [Saga("ticket")]
    internal sealed class Ticket : SagaDefinition<Request>
    {
        internal static readonly SagaSignal<Confirmation> Confirmed = new("confirmed");

        protected override void Build(SagaBuilder<Request> saga) => saga
            .WaitFor(Confirmed, TimeSpan.FromDays(365))
            .Delay("valid", TimeSpan.FromDays(365));
    }

    private sealed class Expected(string id)
    {
        internal string Id => id;

        internal bool IsConfirmed { get; set; }

        internal bool IsCancelled { get; set; }

        internal List<string> Failures { get; } = [];
    }
}
