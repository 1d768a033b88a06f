namespace Actors.EntityFrameworkCore;

/// <summary>The messages that the failed runs of an execution strategy have added, by what became of them.</summary>
internal sealed class EarlierRuns
{
    private readonly Dictionary<string, List<OutboxMessage>> _inDoubt = [];
    private readonly HashSet<Guid> _idsInDoubt = [];
    private readonly Dictionary<(string Address, MessageType Type, string Name), OutboxMessage> _neverSaved = [];
    private readonly HashSet<MessageData> _committed = [];

    /// <summary>What the runs with a commit in doubt have written.</summary>
    internal RowWrites Writes { get; } = new();

    internal void Add(List<OutboxMessage> messages, RowWrites writes)
    {
        foreach (var message in messages)
        {
            switch (message.Commit?.State)
            {
                case null:
                    _neverSaved[(message.Address, message.Type, message.Name)] = message;
                    break;
                case CommitState.InDoubt when _idsInDoubt.Add(message.Id):
                    _inDoubt.TryAdd(message.Address, []);
                    _inDoubt[message.Address].Add(message);
                    break;
                case CommitState.Succeeded:
                    _committed.Add(message.Data);
                    break;
            }
        }

        if (messages.Exists(message => message.Commit?.State == CommitState.InDoubt)) Writes.Add(writes);
    }

    /// <summary>Returns a like message that a failed run has left in the context, even if a later run has saved it since.</summary>
    internal OutboxMessage? FindLeftOver(OutboxMessage message, Predicate<OutboxMessage> isUnsaved)
    {
        if (!_neverSaved.TryGetValue((message.Address, message.Type, message.Name), out var earlier)) return null;
        return earlier.Commit is not null || isUnsaved(earlier) ? earlier : null;
    }

    internal bool HasCommitted(OutboxMessage message) => _committed.Contains(message.Data);

    internal bool HasInDoubt(OutboxMessage message) => _inDoubt.TryGetValue(message.Address, out var all) && all.Exists(message.IsLike);

    /// <summary>
    /// Returns the next like message in doubt if it has the same data, and moves past it. The same ids in another order would make the
    /// messages of two runs wait for each other.
    /// </summary>
    internal OutboxMessage? FindInDoubt(OutboxMessage message, Dictionary<string, int> positions)
    {
        if (!_inDoubt.TryGetValue(message.Address, out var all)) return null;

        var index = all.FindIndex(positions.GetValueOrDefault(message.Address), message.IsLike);
        if (index < 0 || !all[index].HasSameData(message)) return null;

        positions[message.Address] = index + 1;
        return all[index];
    }
}
