using Actors.Hosting;
using Actors.Records;
using Orleans.Concurrency;

namespace Actors.Jobs;

/// <inheritdoc cref="IJobRetentionGrain"/>
[StatelessWorker, Reentrant, GrainType(GrainTypes.JobRetention)]
internal sealed class JobRetentionGrain(JobSilos silos) : WorkerGrain, IJobRetentionGrain
{
    public Task<TimeSpan> FindAsync(string name, CancellationToken cancellationToken) => silos.FindRetentionAsync(name, cancellationToken);
}
