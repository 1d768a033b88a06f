using System.Collections.Immutable;

namespace Actors.Overview;

/// <summary>Determines the overview of the cluster once for all callers.</summary>
[Alias("Actors.Overview.IOverviewGrain")]
internal interface IOverviewGrain : IGrainWithStringKey
{
    /// <summary>Returns the latest overview, which is determined again if it is older than a second.</summary>
    [Alias("Describe")]
    Task<ClusterOverview> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>Returns the findings of a part other than the store, from readings that all callers share.</summary>
    [Alias("Judge")]
    Task<ImmutableArray<Finding>> JudgeAsync(ClusterPart part, CancellationToken cancellationToken);
}
