namespace Actors.Jobs;

/// <summary>The <see cref="IJobs"/> of an application.</summary>
internal sealed class ClientJobs(ActorsClient actors) : IJobs
{
    public async Task<EnqueueResult> EnqueueAsync(object input, JobOptions? options = null, CancellationToken cancellationToken = default)
    {
        var job = await actors.Jobs.EnqueueAsync(input, options, cancellationToken).ConfigureAwait(false);
        return new EnqueueResult(job.Id, job.IsCreated);
    }

    public Task CancelAsync<TInput>(string id, string? reason = null, CancellationToken cancellationToken = default)
        where TInput : class
        => actors.Jobs.Get<TInput>(id).CancelAsync(reason, cancellationToken);
}
