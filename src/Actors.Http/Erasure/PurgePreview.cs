using Actors.Sagas;

namespace Actors.Erasure;

/// <summary>Counts what a purge by a filter would erase: the ended sagas and jobs that match, and their children.</summary>
/// <param name="sagas">The client.</param>
/// <param name="asOf">What has ended later counts as unfinished, as it does in a purge with this time.</param>
internal sealed class PurgePreview(SagaClient sagas, DateTimeOffset asOf)
{
    private const int PageSize = 1000;

    private readonly Stack<SagaDescription> _parents = [];

    // A child can match the filter too.
    private readonly HashSet<(string Definition, string Id)> _children = [];
    private long _purged;
    private long _unfinished;

    /// <exception cref="ActorsException">A purge would refuse the filter, or a list has failed.</exception>
    internal async Task<PurgeResult> CountAsync(ListSagas filter, CancellationToken cancellationToken)
    {
        await sagas.CheckPurgeAsync(filter, cancellationToken).ConfigureAwait(false);
        var ends = new CountedEnds(asOf, async request => (await sagas.ListAsync(request, cancellationToken).ConfigureAwait(false)).Items);

        await VisitAsync(filter with { AsOf = null }, _ => true, ends, cancellationToken).ConfigureAwait(false);
        while (_parents.TryPop(out var parent))
        {
            // Any caller can give its saga the tag.
            var children = new ListSagas { Tag = parent.ChildTag };
            await VisitAsync(children, child => IsChildOf(parent, child), ends, cancellationToken).ConfigureAwait(false);
        }

        return new PurgeResult(_purged, _unfinished);
    }

    private static bool IsChildOf(SagaDescription parent, SagaDescription child)
        => child.Parent is { } own && own.Definition == parent.Definition && own.Id == parent.Id;

    private async Task VisitAsync(ListSagas filter, Func<SagaDescription, bool> counts, CountedEnds ends, CancellationToken cancellationToken)
    {
        string? cursor = null;
        do
        {
            var request = filter with { Limit = PageSize, Cursor = cursor, IsSummary = true };
            var page = await sagas.ListForPurgeAsync(request, cancellationToken).ConfigureAwait(false);
            foreach (var saga in page.Items.Where(counts)) Add(saga, await ends.HadEndedAsync(saga).ConfigureAwait(false));
            cursor = page.NextCursor;
        }
        while (cursor is not null);
    }

    private void Add(SagaDescription saga, bool hadEnded)
    {
        if (saga.IsPurged) return;
        if (saga.Parent is not null && !_children.Add((saga.Definition, saga.Id))) return;
        if (!hadEnded)
        {
            _unfinished++;
            return;
        }

        _purged++;
        if (saga.ChildTag is not null) _parents.Push(saga);
    }
}
