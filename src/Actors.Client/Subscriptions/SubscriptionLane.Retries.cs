using Actors.Feed;

namespace Actors.Subscriptions;

internal sealed partial class SubscriptionLane
{
    /// <summary>Handles a failed event again, and then all that wait behind it.</summary>
    private async Task RetryAsync(FailedEvent failed)
    {
        // The event was read again by another owner, and then counts as waiting behind itself.
        if (failed.LastWaiting == failed.Id) failed = failed with { LastWaiting = null, Waiting = 0 };
        var cursor = failed.After;
        while (failed.LastWaiting is not null || failed.After != failed.Cursor)
        {
            // All types: the selection may have changed since the event failed.
            var batch = await _reader.ReadAsync(new EventSelection(failed.Kind, [], failed.Key), cursor, TimeSpan.Zero, owned.Lost).ConfigureAwait(false);
            if (batch.Refusal is not null)
            {
                _failed.Put(failed with { RetryAt = null, Error = SubscriptionRules.EventsLost });
                return;
            }

            foreach (var received in batch.Events.Where(one => one.Kind == failed.Kind && one.Key == failed.Key))
            {
                var isFirst = received.Id == failed.Id;
                if (await TryAsync([received]).ConfigureAwait(false) is { } failure)
                {
                    if (failure.Exception is DeliveryException { IsOpen: true })
                    {
                        _failed.Put(failed with { After = cursor, RetryAt = Now });
                        return;
                    }

                    var isLast = received.Id == failed.LastWaiting;
                    _failed.Put(Failed(received, cursor, failure, isFirst ? failed.Attempts : 0) with
                    {
                        Waiting = isLast ? 0 : isFirst ? failed.Waiting : Math.Max(failed.Waiting - 1, 1),
                        LastWaiting = isLast ? null : failed.LastWaiting,
                        Revision = failed.Revision,
                    });
                    return;
                }

                if (!isFirst) failed = failed with { Waiting = failed.Waiting - 1 };
                cursor = received.Cursor;
                if (received.Id == (failed.LastWaiting ?? failed.Id))
                {
                    _failed.Resolve(failed);
                    return;
                }
            }

            if (batch.Events.IsEmpty && !batch.HasMore)
            {
                // An unfinished commit can hold events back again for a moment.
                _failed.Put(failed with { After = cursor, RetryAt = Now + Pause });
                return;
            }

            cursor = batch.Next;
        }

        _failed.Resolve(failed);
    }

    private FailedEvent Failed(FeedEvent received, string before, Failure failure, int attempts)
    {
        if (!failure.IsOutage) attempts++;
        var isDead = attempts >= settings.Attempts;
        if (isDead) LogDeadLetter(failure.Exception, settings.Name, received.Type, received.Kind, received.Key, received.Id);
        else LogFailed(failure.Exception, settings.Name, received.Type, received.Kind, received.Key, received.Id);
        return new FailedEvent
        {
            Id = received.Id,
            Kind = received.Kind,
            Key = received.Key,
            Type = received.Type,
            At = received.At,
            Error = Shorten(Explain(failure.Exception)),
            Attempts = attempts,
            RetryAt = isDead ? null : Now + (failure.RetryAfter ?? TimeSpan.FromSeconds(Math.Min(Math.Pow(2, Math.Max(attempts - 1, 0)), 60))),
            After = before,
            Cursor = received.Cursor,
        };
    }

    /// <summary>The messages of these exceptions are complete. Others may need their type, such as that of a missing key.</summary>
    private static string Explain(Exception exception) => exception is ActorsException or OutageException or DeliveryException
        ? exception.Message
        : $"{exception.GetType().Name}: {exception.Message}";

    private static string Shorten(string error) => error.Length <= SubscriptionRules.ErrorLengthMax ? error : error[..SubscriptionRules.ErrorLengthMax];
}
