namespace Actors.Calls;

/// <summary>A queue in which keys take turns, so that a key with many items does not delay the others. Not thread-safe.</summary>
internal sealed class FairQueue<TKey, TItem>
    where TKey : notnull
{
    private readonly Dictionary<TKey, LinkedListNode<Line>> _lines = [];
    private readonly LinkedList<Line> _turns = [];

    internal int Count { get; private set; }

    internal int KeyCount => _lines.Count;

    /// <summary>Returns at most how many of the present items would come before a new one.</summary>
    internal int CountAhead(TKey key)
    {
        var own = _lines.TryGetValue(key, out var line) ? line.Value.Items.Count : 0;
        return (int)Math.Min(Count, (own + 1L) * KeyCount);
    }

    /// <summary>Returns the node with which the item can be removed.</summary>
    internal LinkedListNode<TItem> Enqueue(TKey key, TItem item)
    {
        if (!_lines.TryGetValue(key, out var line)) _lines[key] = line = _turns.AddLast(new Line(key, []));
        Count++;
        return line.Value.Items.AddLast(item);
    }

    /// <summary>The queue must not be empty.</summary>
    internal TItem Dequeue()
    {
        var line = _turns.First!;
        var first = line.Value.Items.First!;
        _turns.RemoveFirst();
        _turns.AddLast(line);
        Remove(line.Value.Key, first);
        return first.Value;
    }

    /// <summary>Returns false if the item has left already.</summary>
    internal bool Remove(TKey key, LinkedListNode<TItem> node)
    {
        if (node.List is not { } items) return false;
        items.Remove(node);
        Count--;
        if (items.Count == 0 && _lines.Remove(key, out var line)) _turns.Remove(line);
        return true;
    }

    private sealed record Line(TKey Key, LinkedList<TItem> Items);
}
