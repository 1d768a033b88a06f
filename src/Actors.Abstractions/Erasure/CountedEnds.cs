using Actors.Sagas;

namespace Actors.Erasure;

/// <summary>Decides which sagas could be purged at the time of a count. A dry run and its purge share this, so they agree.</summary>
/// <param name="countedAt">The time of the count; null if there was none.</param>
/// <param name="list">Returns a page of sagas.</param>
internal sealed class CountedEnds(DateTimeOffset? countedAt, Func<ListSagas, Task<IEnumerable<SagaDescription>>> list)
{
    private readonly Dictionary<(string Definition, string Id), bool> _parents = [];

    /// <summary>Whether the saga had ended, and its parent too. Until then, the parent needs the child's row.</summary>
    internal async Task<bool> HadEndedAsync(SagaDescription saga)
    {
        if (!HadEnded(saga)) return false;
        if (countedAt is null || saga.Parent is not { } parent) return true;
        if (_parents.TryGetValue((parent.Definition, parent.Id), out var known)) return known;

        // The id itself is the first with this prefix. This can run on a grain's scheduler.
        var request = new ListSagas { Definition = parent.Definition, Prefix = parent.Id, Limit = 1, IsSummary = true };
        var found = (await list(request).ConfigureAwait(true)).FirstOrDefault(one => one.Id == parent.Id);
        return _parents[(parent.Definition, parent.Id)] = found is null || found.IsPurged || HadEnded(found);
    }

    private bool HadEnded(SagaDescription saga) => saga.IsFinal && !PurgeRules.HasEndedAfter(saga, countedAt);
}
