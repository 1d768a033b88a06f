namespace Actors.EntityFrameworkCore;

/// <summary>Finds the message that is next for a target.</summary>
internal sealed class BacklogReader(MessageCipher cipher, SupersededMessages superseded, TimeProvider time)
{
    /// <summary>Returns null if no message waits.</summary>
    internal async Task<OutboxMessage?> ReadNextAsync(OutboxTable table, Backlog backlog, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (await backlog.TakeAsync(table, cancellationToken).ConfigureAwait(false) is { } listed) return listed;

            // Most targets have one message, and need no list.
            var oldest = await table.ReadOldestAsync(backlog.Target, limit: 2, cancellationToken).ConfigureAwait(false);
            if (oldest.Count < 2) return oldest.FirstOrDefault();
            if (await BlocksAllAsync(table, oldest[0], cancellationToken).ConfigureAwait(false)) return oldest[0];

            var ordered = Backlog.Order(await table.ListWaitingAsync(backlog.Target, cancellationToken).ConfigureAwait(false));
            if (ordered.Count == 0) return null;

            backlog.Fill(await superseded.DeleteAsync(table, backlog.Target, ordered, cancellationToken).ConfigureAwait(false));
        }
    }

    /// <summary>Whether a message waits for its retry, and none can pass it. Each commit to its target asks that.</summary>
    private async Task<bool> BlocksAllAsync(OutboxTable table, OutboxMessage message, CancellationToken cancellationToken)
    {
        if (!message.WaitsForRetry(time.GetUtcNow())) return false;
        if (!OutboxMessage.IsSagaOrJob(message.Target)) return true;

        var isForJob = cipher.TryDecrypt(message) && (message.IsJob || message.Type == MessageType.CancelJob);
        return isForJob || !await table.HasOtherStartAsync(message, cancellationToken).ConfigureAwait(false);
    }
}
