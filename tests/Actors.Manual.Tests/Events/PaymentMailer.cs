using System.Net;
using Actors.Manual.Tests.Entities;
using Actors.Subscriptions;

namespace Actors.Manual.Tests.Events;

public sealed class PaymentMailer(IMailService mail) : ISubscriber
{
    public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
    {
        var paid = (Paid)context.Data;
        try
        {
            await mail.SendAsync(context.Event.Key, $"You have paid {paid.Cents} cents.", cancellationToken);
        }
        catch (HttpRequestException down) when (down.StatusCode is null or HttpStatusCode.ServiceUnavailable)
        {
            // The event is not at fault, so this uses none of its attempts.
            throw new OutageException("The mail service is down.", inner: down);
        }
    }
}

public interface IMailService
{
    Task SendAsync(string customer, string text, CancellationToken cancellationToken);
}
