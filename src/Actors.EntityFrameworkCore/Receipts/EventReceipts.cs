using System.Security.Cryptography;
using System.Text;
using Actors.Participant;
using Actors.Subscriptions;
using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>Commits a subscriber's changes with a receipt of the event.</summary>
internal static class EventReceipts
{
    internal static async Task ExecuteAsync(DbContext context, EventContext delivery, Func<Task> work, CancellationToken cancellationToken)
    {
        var id = KeyOf(delivery);
        try
        {
            await ReceiptAttempt.RunAsync(context, delivery, id, HandleAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (ReceiptException exception)
        {
            throw new OutageException(exception.Message, inner: exception.InnerException);
        }

        async Task<bool> HandleAsync(ILockedReceipts locked)
        {
            if (!locked.IsNew) return false;

            await work().ConfigureAwait(false);
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
            await locked.CommitAsync(RecordedResponse.OfJson(200, "null")).ConfigureAwait(false);
            return true;
        }
    }

    /// <summary>A stored format. It has the form of a step's key, on which the deletion of expired receipts relies.</summary>
    private static string KeyOf(EventContext delivery)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"event/{delivery.Subscription}/{delivery.Event.Id:N}"));
        return Convert.ToHexStringLower(hash.AsSpan(0, 16));
    }
}
