using Actors.Feed;
using Actors.Hosting;

namespace Actors.Subscriptions;

/// <summary>
/// One lane's share of the memory that all lanes of this process may use. The shares are equal, so a subscription whose receiver hangs
/// takes nothing from the others.
/// </summary>
internal sealed class LaneShare : IDisposable
{
    // A lane holds several times its share: its window, its backlogs, and the copies that its deliveries make.
    private const int HeapPerCharacter = 128;
    private const int LengthMin = 16 * 1024;

    private static int _lanes;

    private readonly int _lengthMax;

    internal LaneShare(int lengthMax)
    {
        _lengthMax = lengthMax;
        Interlocked.Increment(ref _lanes);
    }

    /// <summary>The share, in characters of events' data.</summary>
    internal int Length => (int)Math.Clamp(ManagedHeap.LimitOfProcess / HeapPerCharacter / Math.Max(1, _lanes), LengthMin, _lengthMax);

    /// <summary>Ends a page after the event with which its data reaches a length.</summary>
    internal static FeedBatch Trim(FeedBatch page, int lengthMax)
    {
        var count = 0;
        for (var length = 0L; count < page.Events.Length && length < lengthMax; count++) length += page.Events[count].Length;
        if (count == page.Events.Length) return page;
        return page with { Events = page.Events[..count], Next = page.Events[count - 1].Cursor, HasMore = true, IsLast = false };
    }

    public void Dispose() => Interlocked.Decrement(ref _lanes);
}
