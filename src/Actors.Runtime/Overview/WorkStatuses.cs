using System.Collections.Immutable;
using Actors.Jobs;
using Actors.Sagas;

namespace Actors.Overview;

/// <summary>The statuses of the rows of both sagas and jobs.</summary>
internal static class WorkStatuses
{
    internal static readonly ImmutableArray<string> Unfinished =
        [.. SagaSearch.NamesOf(SagaSearch.Unfinished), .. JobFacets.NamesOf(JobFacets.Unfinished)];

    /// <summary>Returns the status that metrics give the rows of a status.</summary>
    internal static string Share(string status) => JobFacets.Read(status) is { } job ? WireNames.Of(JobFacets.SharedStatusOf(job)) : status;
}
