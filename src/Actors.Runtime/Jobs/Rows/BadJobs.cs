using System.Collections.Immutable;
using Actors.Records;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>Handles the jobs whose rows this silo cannot read or write. Use it only on the <see cref="JobLoop"/>.</summary>
internal sealed class BadJobs(StoreRecords store, JobCells cells, TimeProvider time)
{
    private static readonly ImmutableArray<string> QueuedStatuses = JobFacets.NamesOf([JobStatus.Scheduled, JobStatus.Retrying]);

    /// <summary>Reports a job that cannot be claimed, and leaves its place in the queue to those behind it.</summary>
    /// <exception cref="RecordFaultException">The store has failed.</exception>
    internal Task PassOverAsync(JobCell cell, string? lane, RecordFaultException fault)
        => store.AskAsync(one => one.BadRecords.RequeueAsync(cell.Key, lane, QueuedStatuses, fault.Message, fault.Cause));

    /// <summary>Cancels such a job, which loses its input. Returns null if the job runs, or the caller has a tenant.</summary>
    /// <exception cref="RecordFaultException">The row has changed, or the store has failed.</exception>
    internal async Task<JobResult?> CancelAsync(JobCell cell, JobAction action, string? by, RecordFaultException fault)
    {
        // The owner of a row that cannot be read is unknown.
        if (Tenants.Current is not null) return null;

        var snapshot = await store.ReadAnyAsync(cell.Key, CancellationToken.None);
        if (snapshot.Record is not { } row) return null;

        var stored = store.ReadOrSkip(JobState.Type, row);
        if (stored is not null && fault.IsUnreadable) throw RecordFaults.Fenced(cell.Key, "it can be read again");
        if (stored?.Claim is not null) return null;

        var standIn = JobStandIn.Of(row) with { Releases = stored?.WithoutHold().Releases };
        var result = await store.OpenAs(snapshot, JobState.Type, standIn, time).ExecuteAsync(Cancel);
        if (result.HasWritten) cells.OnWritten(cell, result);
        return result;

        JobDecision Cancel(RecordImage<JobState> image, Moment now)
            => OperatorMachine.Cancel(new JobImage(image, now, cells.Policy, cell.Class?.Settings), action, by, isInFlight: false);
    }
}
