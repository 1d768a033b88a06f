using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Actors.Entities;

/// <summary>An immutable list that appends in constant time. A handler adds its timers, sends and events one by one.</summary>
internal sealed class AppendList<T>
{
    private readonly AppendList<T>? _earlier;
    private readonly T? _last;
    private readonly int _count;
    private ImmutableArray<T> _items;

    private AppendList(ImmutableArray<T> items) => (_items, _count) = (items, items.Length);

    private AppendList(AppendList<T> earlier, T last) => (_earlier, _last, _count) = (earlier, last, earlier._count + 1);

    internal static AppendList<T> Empty { get; } = new([]);

    internal ImmutableArray<T> Items => _items.IsDefault ? _items = Collect() : _items;

    internal static AppendList<T> Of(ImmutableArray<T> items) => items.IsDefaultOrEmpty ? Empty : new(items);

    internal AppendList<T> Add(T item) => new(this, item);

    private ImmutableArray<T> Collect()
    {
        var items = new T[_count];
        var list = this;
        for (; list._items.IsDefault; list = list._earlier!) items[list._count - 1] = list._last!;
        list._items.CopyTo(items);
        return ImmutableCollectionsMarshal.AsImmutableArray(items);
    }
}
