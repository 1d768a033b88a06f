using System.Collections.Concurrent;

namespace Actors.EntityFrameworkCore;

/// <summary>Looks for the tenant that has an unknown table. Saves to the same table share one search.</summary>
internal sealed class TenantSearch(TenantDirectory directory)
{
    private readonly ConcurrentDictionary<ShardKey, Lazy<Task<OutboxShard?>>> _searches = [];

    /// <summary>Returns null if no listed tenant has the table.</summary>
    internal Task<OutboxShard?> FindAsync(ShardKey key)
    {
        if (directory.Find(key) is { } known) return Task.FromResult<OutboxShard?>(known);
        return _searches.GetOrAdd(key, new Lazy<Task<OutboxShard?>>(() => Start(key))).Value;
    }

    private Task<OutboxShard?> Start(ShardKey key)
    {
        // The application's list must not depend on the caller's tenant, nor join its transaction.
        using var unshared = ExecutionContext.SuppressFlow();
        return Task.Run(() => SearchAsync(key));
    }

    /// <summary>Ends as soon as the table is found, so a tenant that hangs does not delay it.</summary>
    private async Task<OutboxShard?> SearchAsync(ShardKey key)
    {
        var found = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        directory.Changed += Look;
        try
        {
            // First only the new tenants, and then all, because one can have moved.
            foreach (var ageMax in new[] { TimeSpan.MaxValue, TimeSpan.Zero })
            {
                if (directory.Find(key) is not null) break;

                var first = await Task.WhenAny(found.Task, directory.RefreshAsync(ageMax, CancellationToken.None)).ConfigureAwait(false);
                await first.ConfigureAwait(false);
            }

            return directory.Find(key);
        }
        finally
        {
            directory.Changed -= Look;
            _searches.TryRemove(key, out _);
        }

        void Look()
        {
            if (directory.Find(key) is not null) found.TrySetResult();
        }
    }
}
