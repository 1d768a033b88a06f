namespace Actors.Jobs;

/// <summary>The <see cref="IJobs"/> of an application.</summary>
internal sealed class ClientJobs(ActorsClient actors, TimeProvider time) : IJobs
{
    public async Task<EnqueueResult> EnqueueAsync(object input, JobOptions? options = null, CancellationToken cancellationToken = default)
    {
        var (request, refusal) = JobRequest.Read(input, options, time.GetUtcNow());
        if (refusal is not null) throw new ActorsException(refusal);
        var job = await actors.Jobs.EnqueueAsync(request, options?.At, cancellationToken).ConfigureAwait(false);
        return new EnqueueResult(job.Handle.Id, job.Created);
    }

    public Task CancelAsync<TInput>(string id, string? reason = null, CancellationToken cancellationToken = default)
        where TInput : class
        => actors.Jobs.Get<TInput>(id).CancelAsync(reason, cancellationToken);
}
