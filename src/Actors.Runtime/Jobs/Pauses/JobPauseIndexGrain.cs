using System.Collections.Immutable;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Jobs;

/// <summary>Lists the pauses from committed state, on the silo that received the call.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.JobPauseIndex)]
internal sealed class JobPauseIndexGrain(StoreListings store) : WorkerGrain, IJobPauseIndexGrain
{
    public async Task<ImmutableArray<JobPause>> ListAsync(CancellationToken cancellationToken)
        => [.. await ReadAllAsync(store, cancellationToken)];

    /// <summary>Returns all pauses, ordered by name.</summary>
    internal static ValueTask<List<JobPause>> ReadAllAsync(StoreListings store, CancellationToken cancellationToken)
    {
        var rows = RecordScans.ByKey(store, new RecordQuery { Kind = GrainTypes.JobClass }, cancellationToken);
        return rows.ReadEach(store, Describe).ToListAsync(cancellationToken);
    }

    private static JobPause Describe(StoredRecord row)
    {
        var pause = JobPauseState.Type.Read(row);
        return new JobPause(row.Key.Key, pause.Since, pause.By, pause.Reason);
    }
}
