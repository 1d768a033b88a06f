namespace Actors.EntityFrameworkCore;

/// <summary>
/// The messages that one worker has yet to deliver to a target. No index has their order, so a query for each next message would read all
/// the others. The README says why a list that is out of date does no harm.
/// </summary>
internal sealed class Backlog(string target)
{
    private Stack<ListedMessage> _listed = new();

    internal string Target => target;

    /// <summary>Puts messages into the order of their delivery.</summary>
    /// <param name="waiting">All that wait for a target, by their sequence.</param>
    internal static List<ListedMessage> Order(List<ListedMessage> waiting)
    {
        var unplaced = waiting.Select(message => message.Id).ToHashSet();
        var followers = new Dictionary<Guid, List<ListedMessage>>();
        var ordered = new List<ListedMessage>(waiting.Count);

        // A signal that was saved before its saga's start would otherwise block that start.
        foreach (var message in waiting.OrderByDescending(message => message.StartsSaga))
        {
            if (message.Follows is not { } earlier || !unplaced.Contains(earlier)) Place(message);
            else if (!followers.TryAdd(earlier, [message])) followers[earlier].Add(message);
        }

        return ordered;

        void Place(ListedMessage message)
        {
            ordered.Add(message);
            for (var index = ordered.Count - 1; index < ordered.Count; index++)
            {
                unplaced.Remove(ordered[index].Id);
                if (followers.Remove(ordered[index].Id, out var released)) ordered.AddRange(released);
            }
        }
    }

    internal void Fill(IEnumerable<ListedMessage> ordered) => _listed = new Stack<ListedMessage>(ordered.Reverse());

    internal void PutBack(OutboxMessage message)
        => _listed.Push(new ListedMessage(message.Sequence, message.Id, message.Follows, message.TypeNumber));

    /// <summary>Call it when a message stays in the table, and later ones must not pass it.</summary>
    internal void Forget() => _listed.Clear();

    /// <summary>Returns the next listed message that still waits, or null if the table must be listed again.</summary>
    internal async Task<OutboxMessage?> TakeAsync(OutboxTable table, CancellationToken cancellationToken)
    {
        while (_listed.TryPop(out var listed))
        {
            if (await table.FindWaitingAsync(listed.Sequence, cancellationToken).ConfigureAwait(false) is not { } message) continue;
            if (message.Id == listed.Id) return message;

            // Another courier has renewed the message, or the database has used its number again.
            Forget();
        }

        return null;
    }
}
