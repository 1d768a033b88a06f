using Actors.Attempts;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Jobs;

/// <summary>Makes the state that stands for a bad row while an operator cancels or purges it. It has only what the columns say.</summary>
internal static class JobStandIn
{
    /// <summary>A job that has not ended counts as failed. Never store it as that, because a retry would lack the input.</summary>
    internal static JobState Of(StoredRecord row)
    {
        var status = JobFacets.Read(row.Status) ?? LegacyJobs.StatusOf(row.Status);
        var prefix = WorkRows.TagOfUser("");
        var tags = row.Tags.Where(tag => tag.StartsWith(prefix, StringComparison.Ordinal)).Select(tag => tag[prefix.Length..]).ToList();
        var tenants = tags.Select(Tenants.OfTag).OfType<string>().Where(Tenants.IsValid).ToList();
        return new JobState
        {
            Input = new JsonText("{}"),
            Nonce = AttemptKeys.NonceOf(AttemptKeys.NewNonce()),
            Metadata = tenants is [var owner] ? Metadata.Of(trace: null, ActorsContext.Empty.WithTenant(owner)) : null,
            Tags = [.. tags],
            StartedAt = row.UpdatedAt,
            Outcome = status is JobStatus.Succeeded or JobStatus.Cancelled ? status : JobStatus.Failed,
            Version = row.Version,
            Revision = row.Version,
        };
    }

    internal static JobState Ended(StoredRecord row)
    {
        var job = Of(row);
        return job.IsFinal ? job : job with { Outcome = JobStatus.Cancelled };
    }
}
