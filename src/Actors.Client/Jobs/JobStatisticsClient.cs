using System.Collections.Immutable;
using Actors.Calls;

namespace Actors.Jobs;

/// <summary>Reads how the cluster keeps up with each class of jobs.</summary>
internal sealed class JobStatisticsClient(GrainCalls calls)
{
    private IJobStatisticsGrain Grain => calls.Grain<IJobStatisticsGrain>(JobStatistics.GrainType, JobStatistics.GrainKey);

    internal Task<ImmutableArray<JobStatistics>> ListAsync(CancellationToken cancellationToken)
    {
        AllTenants.Require("The summary of jobs");
        return calls.ReadAsync(attempt => Grain.ListAsync(attempt), cancellationToken);
    }
}
