using System.Collections.Immutable;
using System.Text;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>The list of a loop, and what has happened to its items. It is part of the saga's record.</summary>
internal sealed record SagaLoop
{
    // Room for the longest status and a null result, so that every item can be recorded once the list is stored.
    private const int BytesPerItem = 20;

    private static readonly JsonText NoResult = new("null");

    public required int Count { get; init; }

    /// <summary>The parallelism when the loop started. It does not change, so neither do the batches.</summary>
    public required int BatchSize { get; init; }

    /// <summary>The list; empty once no command needs it.</summary>
    public required ImmutableArray<JsonText> Items { get; init; }

    /// <summary>One for each item that was started. Items start in their order.</summary>
    public ImmutableArray<ItemStatus> Statuses { get; init; } = [];

    /// <summary>One for each item that was started. Empty once all are done: then they are the result of the step.</summary>
    public ImmutableArray<JsonText> Results { get; init; } = [];

    /// <summary>Whether an operator has decided to continue without the results that do not fit.</summary>
    public bool DropsResults { get; init; }

    internal static SagaLoop Of(IEnumerable<LoopItem> list, int batchSize)
    {
        ImmutableArray<JsonText> items = [.. list.Select(item => new JsonText(item.Json))];
        return new SagaLoop { Count = items.Length, BatchSize = batchSize, Items = items };
    }

    /// <summary>The size that counts towards the limit of the saga's data.</summary>
    internal int Bytes() => (Count * BytesPerItem) + Items.Concat(Results).Sum(value => Encoding.UTF8.GetByteCount(value.Text));

    internal string ResultsAsJson() => $"[{string.Join(',', Results.Select(result => result.Text))}]";

    internal bool HasOpenItems() => Statuses.Contains(ItemStatus.Open);

    internal bool HasItemsToUndo() => HasOpenItems() || Statuses.Any(IsDone);

    /// <summary>
    /// The items that are called together now. Forward, those are the open ones. Backward, the open ones come first, because their undo
    /// needs a receipt, which expires. Then the batches follow in reverse order.
    /// </summary>
    internal ImmutableArray<int> Batch(SagaDirection direction)
    {
        if (direction == SagaDirection.Forward || HasOpenItems()) return [.. Where(status => status == ItemStatus.Open)];
        var done = Where(IsDone).Reverse().ToList();
        return [.. done.TakeWhile(item => item / BatchSize == done[0] / BatchSize)];
    }

    /// <summary>Starts the next items. They may be called once this is durable.</summary>
    internal SagaLoop OpenBatch()
    {
        var size = Math.Min(BatchSize, Count - Statuses.Length);
        return this with
        {
            Statuses = Statuses.AddRange(Enumerable.Repeat(ItemStatus.Open, size)),
            Results = Results.AddRange(Enumerable.Repeat(NoResult, size)),
        };
    }

    internal SagaLoop With(int item, ItemStatus status) => this with { Statuses = Statuses.SetItem(item, status) };

    internal SagaLoop WithResult(int item, string json) => this with { Results = Results.SetItem(item, new JsonText(json)) };

    internal static bool IsDone(ItemStatus status) => status is ItemStatus.Done or ItemStatus.Unchanged;

    private IEnumerable<int> Where(Func<ItemStatus, bool> matches)
        => Enumerable.Range(0, Statuses.Length).Where(item => matches(Statuses[item]));
}

/// <summary>What has happened to an item that was started.</summary>
internal enum ItemStatus
{
    Unknown = 0,

    /// <summary>It may have been called, and has no result. While the saga compensates: it is in doubt.</summary>
    Open = 1,
    Done = 2,

    /// <summary>It was done, but had nothing to change; see <see cref="SagaResult.Unchanged"/>.</summary>
    Unchanged = 3,

    /// <summary>The saga compensates, and the item was certainly not executed.</summary>
    NotDone = 4,
    Undone = 5,
}
