namespace Actors.Storage;

/// <summary>The queues of all databases. Each call asks one database, so that a database which is down delays no other.</summary>
internal sealed class StoreQueue(IReadOnlyList<IStoreDriver> drivers, SlotRouter router)
{
    /// <summary>The positions of the databases that have slots.</summary>
    internal IEnumerable<int> Owners => router.Map.Shares.Select(share => share.Database);

    /// <summary>Scans the records that one of the <see cref="Owners"/> has, in one round trip.</summary>
    /// <exception cref="LayoutChangedException">Slots have moved. Read <see cref="Owners"/> again, and repeat the call.</exception>
    internal Task<QueueAnswer> ScanAsync(int database, IReadOnlyList<QueueScan> scans, CancellationToken cancellationToken)
        => AskAsync(database, (scanner, held) => scanner.ScanAsync(scans, held, cancellationToken));

    /// <summary>Counts the queued records that one of the <see cref="Owners"/> has. It delays no scan.</summary>
    /// <exception cref="LayoutChangedException">Slots have moved. Read <see cref="Owners"/> again, and repeat the call.</exception>
    internal Task<(long Ready, long Later)> CountAsync(int database, string kind, CancellationToken cancellationToken)
        => AskAsync(database, (scanner, held) => scanner.CountAsync(kind, held, cancellationToken));

    private async Task<T> AskAsync<T>(int database, Func<IQueueScanner, UnitSet, Task<T>> ask)
    {
        var map = router.Map;

        // A slot that is on its way would otherwise have no database here until a request asks for it.
        if (!map.IsWhole) router.RefreshSoon();
        try
        {
            var held = map.Shares.FirstOrDefault(share => share.Database == database).Held ?? throw new LayoutChangedException();
            return await ask(drivers[database].Queue, held).ConfigureAwait(false);
        }
        catch (LayoutChangedException)
        {
            router.RefreshSoon();
            throw;
        }
    }
}
