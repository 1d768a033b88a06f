using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Calls;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Enqueues and finds jobs. Get it from <see cref="ActorsClient.Jobs"/>.</summary>
public sealed class JobClient
{
    /// <summary>For how long a repeat of an enqueue under a key is recognized.</summary>
    private static readonly TimeSpan RequestRetention = TimeSpan.FromDays(1);

    private readonly JobCalls _calls;
    private readonly TimeProvider _time;

    internal JobClient(GrainCalls calls, TimeProvider time) => (_calls, _time) = (new JobCalls(calls, time), time);

    internal JobCalls Calls => _calls;

    internal JobPauseClient Pauses => field ??= new JobPauseClient(_calls.Calls);

    private IJobIndexGrain Index => _calls.Calls.Grain<IJobIndexGrain>(GrainTypes.JobIndex, "0");

    /// <summary>Enqueues the job of an input. Returns when that is durable. To commit it with your rows, use <c>db.Enqueue</c>.</summary>
    /// <remarks>A repeat of an id throws if the first job was cancelled, or has another input, context or <c>At</c>.</remarks>
    /// <returns>The job. Its <see cref="JobHandle.IsCreated"/> tells whether this call has created it.</returns>
    /// <param name="input">The input. In a cluster, the job waits for a silo that has its class.</param>
    /// <param name="options">The job's id or key, its time and its tags. With an id, a repeat of this call finds the first job.</param>
    /// <param name="cancellationToken">Stops waiting. The job may still be enqueued.</param>
    /// <example>
    /// <code>
    /// JobHandle job = await actors.Jobs.EnqueueAsync(new Letter("ada@example.com"), new() { Delay = TimeSpan.FromDays(2) });
    /// </code>
    /// </example>
    /// <exception cref="ActorsException">
    /// A single node lacks the class (<see cref="ActorsErrorCode.UnknownSagaDefinition"/>), the arguments are invalid, the id belongs to
    /// another job (<see cref="ActorsErrorCode.SagaInputDiffers"/>), or the call failed.
    /// </exception>
    public async Task<JobHandle> EnqueueAsync(object input, JobOptions? options = null, CancellationToken cancellationToken = default)
    {
        var (request, refusal) = JobRequest.Read(input, options, _time.GetUtcNow());
        if (refusal is not null) throw new ActorsException(refusal);
        if (request.KeyRule is null)
        {
            var enqueued = await EnqueueAsync(request, options?.At, cancellationToken).ConfigureAwait(false);
            return new JobHandle(_calls, request.Name, request.Id) { IsCreated = enqueued.IsCreated };
        }

        // The handle stays with this tenant's job, in whichever context it is used.
        var reply = await EnqueueByKeyAsync(request, RequestIds.New(), cancellationToken).ConfigureAwait(false);
        return new JobHandle(_calls, request.Name, reply.Job?.StoredId ?? request.Id) { Id = request.Id, IsCreated = reply.IsCreated };
    }

    /// <summary>Returns a handle for a job. It does not call the service, and the job need not exist.</summary>
    /// <typeparam name="TInput">The job's input.</typeparam>
    /// <exception cref="ActorsException">The id is invalid, or the type is the job's class instead of its input.</exception>
    public JobHandle Get<TInput>(string id)
        where TInput : class
        => JobRequest.ValidateInputType(typeof(TInput)) is { } wrong
            ? throw new ActorsException(wrong)
            : Get(JobAttribute.NameOf(typeof(TInput)), id);

    /// <summary>Returns a handle for a job. It does not call the service, and the job need not exist.</summary>
    /// <exception cref="ActorsException">The name or the id is invalid.</exception>
    public JobHandle Get(string name, string id)
    {
        if ((Names.ValidateType("job name", name) ?? Names.Validate("job id", id)) is { } wrong) throw new ActorsException(wrong);
        return new JobHandle(_calls, name, id);
    }

    /// <summary>Returns one page of jobs, without their inputs. Only a page without a cursor is the last one.</summary>
    /// <example>
    /// <code>
    /// Page&lt;JobDescription&gt; failed = await actors.Jobs.ListAsync(new() { Name = "letter", Status = JobStatus.Failed });
    /// </code>
    /// </example>
    /// <exception cref="ActorsException">The request is invalid, or the call failed.</exception>
    public async Task<Page<JobDescription>> ListAsync(ListJobs request, CancellationToken cancellationToken = default)
    {
        Validate(request);
        return await _calls.Calls.ListAsync(attempt => Index.ListAsync(request, attempt), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Counts the jobs that match. The request's order, cursor and limit are ignored.</summary>
    /// <exception cref="ActorsException">The request is invalid, or the call failed.</exception>
    public async Task<long> CountAsync(ListJobs request, CancellationToken cancellationToken = default)
        => (await CountByStatusAsync(request, cancellationToken).ConfigureAwait(false)).Values.Sum();

    /// <summary>Counts the jobs that match, for each status. The request's order, cursor and limit are ignored.</summary>
    /// <exception cref="ActorsException">The request is invalid, or the call failed.</exception>
    public async Task<ImmutableSortedDictionary<JobStatus, long>> CountByStatusAsync(
        ListJobs request, CancellationToken cancellationToken = default)
    {
        Validate(request);
        var counts = await _calls.Calls.ListAsync(attempt => Index.CountAsync(request, attempt), cancellationToken).ConfigureAwait(false);
        return counts.Items.ToImmutableSortedDictionary(count => count.Status, count => count.Count);
    }

    /// <summary>
    /// Pauses all jobs with a name, until <see cref="ResumeAsync"/>. It takes about a second. After that, no silo begins an attempt.
    /// Attempts that have begun finish. The jobs can still be enqueued and cancelled, and their wait uses no attempt.
    /// </summary>
    /// <param name="name">The name of the jobs, such as "letter".</param>
    /// <param name="reason">Why, in at most 500 characters. A repeat keeps the reason of the first pause.</param>
    /// <param name="cancellationToken">Stops waiting. The jobs may still be paused.</param>
    /// <exception cref="ActorsException">
    /// No silo has the class, and no job has the name (<see cref="ActorsErrorCode.UnknownSagaDefinition"/>), the arguments are invalid,
    /// or the call failed.
    /// </exception>
    public Task PauseAsync(string name, string? reason = null, CancellationToken cancellationToken = default)
        => Pauses.PauseAsync(name, reason, cancellationToken);

    /// <summary>Ends the pause of the jobs with a name, if they have one. It takes about a second.</summary>
    /// <param name="name">The name of the jobs, such as "letter".</param>
    /// <param name="reason">Why, in at most 500 characters, for the audit event.</param>
    /// <param name="cancellationToken">Stops waiting. The jobs may still be resumed.</param>
    /// <exception cref="ActorsException">
    /// The name is unknown (<see cref="ActorsErrorCode.UnknownSagaDefinition"/>), the arguments are invalid, or the call failed.
    /// </exception>
    public Task ResumeAsync(string name, string? reason = null, CancellationToken cancellationToken = default)
        => Pauses.ResumeAsync(name, reason, cancellationToken);

    /// <param name="request">The job.</param>
    /// <param name="at">The time that the caller has named, or null. A delay gives another time in each repeat.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    internal async Task<JobReply> EnqueueAsync(JobRequest request, DateTimeOffset? at, CancellationToken cancellationToken)
    {
        var reply = await _calls.EnqueueAsync(request.ToCommand(AttemptKeys.NewNonce()), cancellationToken).ConfigureAwait(false);
        if (reply.IsCreated || FindDifference(reply.Job!, at, reply.HasOtherContext) is not { } difference) return reply;

        var detail = $"A job with this id {difference}, so nothing was enqueued. Use a new id, or a key.";
        throw new ActorsException(new Refusal(ActorsErrorCode.SagaInputDiffers, detail));
    }

    internal Task<JobReply> EnqueueByKeyAsync(JobRequest request, string requestId, CancellationToken cancellationToken)
        => _calls.EnqueueAsync(request.ToKeyed(AttemptKeys.NewNonce(), requestId, RequestRetention), cancellationToken);

    private static void Validate(ListJobs request)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.Validate() is { } wrong) throw new ActorsException(wrong);
    }

    /// <summary>Returns why the job with the same id and input will not do what this caller asks for, or null.</summary>
    private static string? FindDifference(JobDescription first, DateTimeOffset? at, bool hasOtherContext)
    {
        if (first.Status == JobStatus.Cancelled) return "was cancelled";
        if (hasOtherContext) return "was enqueued in another context";

        // A repeat has the time of the first call, also if an operator has run the job earlier.
        var dueAt = first.PlannedAt ?? first.DueAt;
        if (at is null || at == dueAt) return null;

        // A time that had passed has meant the moment of the first call.
        var wasDueAtOnce = at <= first.EnqueuedAt && dueAt <= first.EnqueuedAt;
        return wasDueAtOnce ? null : $"is due at {SagaTime.Format(dueAt)}";
    }
}
