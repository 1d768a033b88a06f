namespace Actors.Outbound;

/// <summary>One call's share of a limit on large responses in memory. Dispose it when the response was processed.</summary>
/// <param name="slots">The slots of the call's destination.</param>
internal sealed class LargeBodySlot(SemaphoreSlim slots) : IDisposable
{
    /// <summary>A body of up to this size needs no slot.</summary>
    internal const int SmallBytesMax = 64 * 1024;

    private bool _isTaken;

    /// <summary>Waits for a slot, unless this call has one.</summary>
    internal async ValueTask TakeAsync(CancellationToken cancellationToken)
    {
        if (_isTaken) return;
        await slots.WaitAsync(cancellationToken).ConfigureAwait(false);
        _isTaken = true;
    }

    public void Dispose()
    {
        if (_isTaken) slots.Release();
        _isTaken = false;
    }
}
