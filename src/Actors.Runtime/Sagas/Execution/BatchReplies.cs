using System.Text;

namespace Actors.Sagas;

/// <summary>
/// Keeps the replies of a loop's batch until all have arrived. Together they can be far larger than a saga's record, so it drops the
/// results that the record has no room for.
/// </summary>
/// <param name="room">The bytes that the saga can still store.</param>
internal sealed class BatchReplies(int room)
{
    // Twice what a record can have, so no result is dropped from a batch whose results all fit.
    private const int BytesMax = 2 * SagaState.DataBytesMax;

    private const string NoResult = CallOutcome.Done.NoResult;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<int, (DoneAttempt Done, int Bytes)> _items = [];

    /// <summary>Keeps the reply of an item. Returns the reply without its result, so that the caller keeps no large text alive.</summary>
    internal CallOutcome.Done Add(SagaAttempt attempt, CallOutcome.Done reply)
    {
        // The result of an undo is never stored.
        var kept = attempt.Undo ? reply with { Result = NoResult } : reply;
        var bytes = kept.Result == NoResult ? 0 : Encoding.UTF8.GetByteCount(kept.Result);
        var item = attempt.Item!.Value;
        lock (_gate)
        {
            _items[item] = (new DoneAttempt(attempt, kept), bytes);
            if (bytes > Math.Max(room, 0)) Drop(item);

            // The record takes results in the order of their items, and small ones still fit after a large one did not.
            while (_items.Values.Sum(one => one.Bytes) > BytesMax) Drop(_items.MaxBy(one => (one.Value.Bytes, one.Key)).Key);
        }

        return reply with { Result = NoResult };
    }

    /// <summary>Returns the reply that was added for an item, with its result unless that was dropped.</summary>
    internal CallOutcome.Done ReplyOf(SagaAttempt attempt)
    {
        lock (_gate) return _items[attempt.Item!.Value].Done.Reply;
    }

    private void Drop(int item)
    {
        var done = _items[item].Done;
        _items[item] = (done with { Reply = done.Reply with { Result = NoResult, IsTooLarge = true } }, 0);
    }
}
