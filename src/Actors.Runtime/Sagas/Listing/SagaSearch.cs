using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Finds the sagas of one request. An index gives the candidates, and <see cref="Match"/> checks all conditions.</summary>
/// <param name="store">The store.</param>
/// <param name="request">The conditions.</param>
/// <param name="kinds">The kinds to read; null for all that the request allows.</param>
/// <param name="cancellationToken">Ends all reads.</param>
internal sealed class SagaSearch(StoreListings store, ListSagas request, IReadOnlyList<string>? kinds, CancellationToken cancellationToken)
{
    internal static readonly ImmutableArray<SagaStatus> All = [.. Enum.GetValues<SagaStatus>().Skip(1)];
    internal static readonly ImmutableArray<SagaStatus> Moving = [SagaStatus.Running, SagaStatus.Compensating];
    internal static readonly ImmutableArray<SagaStatus> Unfinished = [.. Moving, SagaStatus.Waiting, SagaStatus.Stuck, SagaStatus.Paused];

    private readonly string? _tenant = Tenants.Current;

    internal WorkSearch Rows => field ??= new WorkSearch(store, RowQuery, cancellationToken);

    /// <summary>The conditions that the indexes in the order of keys have, without the statuses.</summary>
    internal RecordQuery Query => Kinds with { KeyPrefix = request.Prefix, Tag = Tag, Viewer = WorkRows.ViewerOf(request.Tag) };

    /// <summary>
    /// The statuses that the sagas can have; empty for all. Sagas that have ended are at no step, and there can be many of them.
    /// </summary>
    internal ImmutableArray<SagaStatus> Statuses => request switch
    {
        { Statuses.IsEmpty: false } => request.Statuses,
        { IsRetrying: true } => Moving,
        { Step: not null } => Unfinished,
        { Code: not null } => All.Remove(SagaStatus.Completed),
        _ => [],
    };

    /// <summary>Whether there are conditions besides <see cref="Query"/> and <see cref="Statuses"/>.</summary>
    internal bool FiltersRows
        => request is not { IsRetrying: false, Code: null, StartedFrom: null, StartedBefore: null, AsOf: null }
            || (_tenant is not null && Tag is not null)
            || (request.Step is not null && (request.Tag is not null || !IsTaggedByStep));

    private WorkQuery RowQuery => new(Query with { Limit = request.Limit }, NamesOf(Statuses.IsEmpty ? All : Statuses))
    {
        HasAllStatuses = Statuses.IsEmpty,
        OnlyKinds = kinds,
        StartedFrom = request.StartedFrom,
        StartedBefore = request.StartedBefore,
    };

    private RecordQuery Kinds => request.Definition is { } name ? new RecordQuery { Kind = SagaKeys.Kind(name) } : WorkRows.Everything;

    // Only stuck sagas have a tag for their step; a tag that changed with every step would make each write update an index.
    private bool IsTaggedByStep => request is { Step: not null, Statuses: [SagaStatus.Stuck] };

    // The store finds rows by one tag only. The step's tag is used first, because few sagas are stuck at a step.
    private string? Tag => IsTaggedByStep ? SagaFacets.TagOfStep(request.Step!) : UserTag;

    private string? UserTag => request.Tag is { } tag ? WorkRows.TagOfUser(tag) : null;

    internal static ImmutableArray<string> NamesOf(ImmutableArray<SagaStatus> statuses)
        => [.. statuses.Distinct().Select(status => WireNames.Of(status))];

    /// <summary>Whether the caller may learn the id of a row.</summary>
    internal bool IsOwn(StoredRecord row)
    {
        if (_tenant is null) return true;
        return WorkRows.IsSaga(row) && store.ReadOrSkip(SagaState.Type, row) is { } saga && !SagaState.Type.IsForeign(saga, _tenant);
    }

    /// <summary>
    /// Returns the state of a saga that meets the conditions, or null. All scans check the kind and the status themselves.
    /// </summary>
    internal SagaState? Match(StoredRecord row)
    {
        if (!WorkRows.IsSaga(row) || !row.Key.Key.StartsWith(request.Prefix, StringComparison.Ordinal)) return null;
        if (UserTag is { } tag && !row.Tags.Contains(tag)) return null;
        if (store.ReadOrSkip(SagaState.Type, row) is not { } state) return null;
        if (!Tenants.Lists(_tenant, state.Context.Tenant, state.Tags)) return null;
        if (state.StartedAt < request.StartedFrom || state.StartedAt >= request.StartedBefore) return null;
        if (request.Code is { } code && SagaDescriptions.ErrorOf(state)?.Code != code) return null;
        if (request.AsOf is { } asOf && !EarlierMatches.IsKnown(request, state, row.UpdatedAt, asOf)) return null;
        return (request.Step is null || state.Step == request.Step) && (!request.IsRetrying || state.IsRetrying()) ? state : null;
    }
}
