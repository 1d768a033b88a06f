using Actors.Records;

namespace Actors.Jobs;

/// <summary>The calls that observe one job.</summary>
/// <param name="calls">Reaches the job.</param>
/// <param name="name">The job's name.</param>
/// <param name="id">Its id or key, as the caller has named it.</param>
internal sealed class ObservedJob(JobCalls calls, string name, string id) : IObservedRecord<JobDescription>
{
    /// <summary>Until the job exists, it is unknown whether the caller means an id or a tenant's key.</summary>
    private string? _storedId;

    public string Name => $"{name}/{id}";

    public async Task<Observation<JobDescription>?> WaitAsync(long seenVersion, CancellationToken cancellationToken)
    {
        var command = new ObserveJob { Name = name, Id = _storedId ?? id, Seen = seenVersion };
        var reply = await calls.GrainOf(id).PollAsync(command, cancellationToken).ConfigureAwait(false);
        return reply is { Job: null, Refusal: null } ? null : Accept(reply);
    }

    public async Task<Observation<JobDescription>> ReadAsync(CancellationToken cancellationToken)
        => Accept(await calls.FindAsync(name, _storedId ?? id, cancellationToken).ConfigureAwait(false));

    public Refusal? RefuseAbsence()
        => new(ActorsErrorCode.NotFound, $"The job '{Name}' no longer exists. Its retention has ended, or it was lost in a restore.");

    public ActorsException ExceptionOf(Refusal refusal) => new(refusal);

    private Observation<JobDescription> Accept(JobReply reply)
    {
        if (reply.Refusal is { Code: ActorsErrorCode.NotFound }) return Observation<JobDescription>.Absent;
        if (reply.Refusal is { } refusal) throw ExceptionOf(refusal);

        var job = reply.Job!;
        if (job.IsPurged) throw ExceptionOf(new Refusal(ActorsErrorCode.Purged, $"The job '{Name}' has ended, and was purged."));
        _storedId = job.StoredId;
        return new Observation<JobDescription>(job, job.Revision, job.IsFinal);
    }
}
