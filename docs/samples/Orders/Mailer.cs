using Actors.Subscriptions;
using Microsoft.EntityFrameworkCore;

namespace Orders;

public sealed class Mailer(OrdersDb db) : ISubscriber
{
    public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        => db.ExecuteOnceAsync(context, async () => { await db.Mails.AddAsync(new Mail(context.Event.Key)); }, cancellationToken);
}
