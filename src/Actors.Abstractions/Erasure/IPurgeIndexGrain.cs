using Actors.Sagas;

namespace Actors.Erasure;

/// <summary>Lists what the filter of a purge selects: sagas, and then jobs.</summary>
[Alias("Actors.Erasure.IPurgeIndexGrain")]
internal interface IPurgeIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns one page, which can be empty although it has a cursor. A job has only the members that a purge needs.</summary>
    [Alias("List")]
    Task<Page<SagaDescription>> ListAsync(ListSagas filter, CancellationToken cancellationToken);
}
