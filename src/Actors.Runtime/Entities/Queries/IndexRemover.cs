using Actors.Storage.Queries;

namespace Actors.Entities.Queries;

/// <summary>
/// Removes the indexes of one database that no silo declares. It notes since when one is unused, and a silo that declares it clears the
/// note. A removal by mistake costs a new build, but no wrong answer.
/// </summary>
internal sealed class IndexRemover(IndexedDatabase database, IndexCatalog catalog, EntryWriter writer, TimeProvider time)
{
    /// <summary>Long enough for a restart or a quick rollback to keep the index.</summary>
    internal static readonly TimeSpan UnusedMax = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly IEntryIndex _entries = database.Entries;
    private long? _idleSince;

    /// <summary>Does a bounded part of the work. Returns whether the next part can follow at once.</summary>
    internal async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        if (_idleSince is { } since && time.GetElapsedTime(since) < Period) return false;

        // Also after a failure.
        _idleSince = time.GetTimestamp();
        var hasMore = false;
        foreach (var registration in await _entries.ListRegistrationsAsync(cancellationToken))
        {
            if (!catalog.Declares(registration.Id)) hasMore |= await RetireAsync(registration, cancellationToken);
        }

        if (hasMore) _idleSince = null;
        return hasMore;
    }

    private async Task<bool> RetireAsync(IndexRegistration index, CancellationToken cancellationToken)
    {
        if (index.IsDropped) return await RemoveAsync(index, cancellationToken);
        var now = time.GetUtcNow();
        if (index.UnusedSince is { } since)
        {
            return now - since >= UnusedMax && await _entries.TryReplaceAsync(index, index with { IsDropped = true }, cancellationToken);
        }

        await _entries.TryReplaceAsync(index, index with { UnusedSince = now }, cancellationToken);
        return false;
    }

    private async Task<bool> RemoveAsync(IndexRegistration index, CancellationToken cancellationToken)
    {
        if (await _entries.DeleteMarksAsync(index, cancellationToken)) return true;

        var start = EntryTags.Of(index.Id);
        var all = new EntryQuery(index.Kind, index.Id, start, start + EntryTags.Top) { Limit = IndexBuilder.RowsPerStep };
        var read = await database.ReadAsync(all, cancellationToken);
        if (read.Registration != index) return false;
        if (read.Page.Records.Count > 0)
        {
            var removed = await Task.WhenAll(read.Page.Records.Select(row => writer.TryRemoveAsync(index.Id, row)));
            return removed.Contains(true);
        }

        await _entries.TryReplaceAsync(index, null, cancellationToken);
        return false;
    }
}
