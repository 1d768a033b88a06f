using Actors.Calls;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Describes, observes, cancels and retries one job. Get it from <see cref="JobClient"/>.</summary>
public sealed class JobHandle
{
    private readonly JobCalls _calls;
    private readonly string _storedId;

    internal JobHandle(JobCalls calls, string name, string id) => (_calls, Name, Id, _storedId) = (calls, name, id, id);

    /// <summary>The job's name.</summary>
    public string Name { get; }

    /// <summary>The job's id.</summary>
    public string Id { get; internal init; }

    /// <summary>
    /// Whether the <c>EnqueueAsync</c> that has returned this handle has created a job. False if it has found one with its id, or has kept
    /// or replaced one with its key.
    /// </summary>
    public bool IsCreated { get; internal init; }

    /// <summary>Returns the job.</summary>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.NotFound"/>: it does not exist. A job from <c>db.Enqueue</c> exists shortly after its commit.
    /// </exception>
    public async Task<JobDescription> DescribeAsync(CancellationToken cancellationToken = default)
    {
        var reply = await _calls.FindAsync(Name, _storedId, cancellationToken).ConfigureAwait(false);
        return reply.Refusal is { } refusal ? throw new ActorsException(refusal) : reply.Job!;
    }

    /// <summary>Waits until the job has succeeded, has failed or was cancelled. It also waits for a job that does not exist yet.</summary>
    /// <remarks>With a key, it waits until no further run follows.</remarks>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.Deadlock"/>: the caller is a grain, and the job's call of that grain has timed out. The job goes on.
    /// </exception>
    /// <exception cref="OperationCanceledException">This process stops, and cannot wait for the job. The job goes on.</exception>
    public async Task<JobDescription> WaitAsync(CancellationToken cancellationToken = default)
    {
        if (BlockingRequest.BlockedGrain is null) return await ObserveStopAsync(cancellationToken).ConfigureAwait(false);

        // The observers of a process share their calls, so the grain needs a call of its own to say that it waits.
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var stop = ObserveStopAsync(over.Token);
        var search = FindDeadlockAsync(over.Token);
        try
        {
            await Task.WhenAny(stop, search).ConfigureAwait(false);

            // A search that has failed decides nothing. If its fault lasts, the observer throws it.
            if (search is { IsCompletedSuccessfully: true, Result: { Code: ActorsErrorCode.Deadlock } deadlock })
            {
                throw new ActorsException(deadlock);
            }

            return await stop.ConfigureAwait(false);
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll((Task)stop, search).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Returns the job now, and after each change of its status, attempts or progress, until it has succeeded or was cancelled. It waits
    /// for a job that does not exist yet. Changes in quick succession may be returned as one.
    /// </summary>
    /// <exception cref="ActorsException">The job is not registered or was purged, or the service does not respond.</exception>
    public IAsyncEnumerable<JobDescription> ObserveAsync(CancellationToken cancellationToken = default)
        => ObserveUntilAsync(_calls.Calls.Stopping, cancellationToken);

    /// <summary>
    /// Cancels the job. If its method runs, the token is signalled, and the job is cancelled when the method throws. If the method still
    /// returns, the job has succeeded. Nothing is undone. With a key, the run that follows is cancelled too.
    /// </summary>
    /// <exception cref="ActorsException">
    /// The job has succeeded (<see cref="ActorsErrorCode.SagaNotCancellable"/>), or does not exist.
    /// </exception>
    public Task<JobDescription> CancelAsync(string? reason = null, CancellationToken cancellationToken = default)
        => ActAsync(new JobAction(JobVerb.Cancel, RequestIds.New(), reason), cancellationToken);

    /// <summary>
    /// Runs a job that has failed, or waits for its time or next attempt, as soon as its limits allow. It gets all its attempts again.
    /// </summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.SagaActionConflict"/>: the job runs, or has ended.</exception>
    public Task<JobDescription> RetryAsync(string? reason = null, CancellationToken cancellationToken = default)
        => ActAsync(new JobAction(JobVerb.Retry, RequestIds.New(), reason), cancellationToken);

    /// <summary>Finds the job first, so that all attempts of the action name the same row.</summary>
    internal async Task<JobDescription> ActAsync(JobAction action, CancellationToken cancellationToken)
    {
        JobDescription job;
        try
        {
            job = await DescribeAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (ActorsException fault) when (fault.InnerException is RecordFaultException { IsUnreadable: true })
        {
            // A job that cannot be read can still be cancelled.
            return await ActAsync(Name, _storedId, action, cancellationToken).ConfigureAwait(false);
        }

        return await ActAsync(job, action, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Acts on a job that was read or listed.</summary>
    internal Task<JobDescription> ActAsync(JobDescription job, JobAction action, CancellationToken cancellationToken)
        => ActAsync(job.Name, job.StoredId, action, cancellationToken);

    internal Observer<JobDescription> Observe(long? seenVersion)
        => _calls.Observers.Join(new ObservedJob(_calls, Name, _storedId), seenVersion);

    private async Task<JobDescription> ActAsync(string name, string storedId, JobAction action, CancellationToken cancellationToken)
    {
        var command = new ActOnJob { Name = name, Id = storedId, Action = action };
        return (await _calls.WriteAsync(command, cancellationToken).ConfigureAwait(false)).Job!;
    }

    private IAsyncEnumerable<JobDescription> ObserveUntilAsync(CancellationToken stopping, CancellationToken cancellationToken)
        => Observer<JobDescription>.ReadAllAsync(() => Observe(seenVersion: null), stopping, cancellationToken).OfType<JobDescription>();

    private async Task<JobDescription> ObserveStopAsync(CancellationToken cancellationToken)
    {
        if (_calls.Calls.Shutdown is not { } shutdown) return await FirstAsync(HasStopped, CancellationToken.None).ConfigureAwait(false);

        // A job that waits is repeated after the signal without using an attempt. An earlier exception would cost it one.
        if (UnsavedWork.IsInJob) return await FirstAsync(HasStopped, shutdown.Signalled).ConfigureAwait(false);
        try
        {
            return await FirstAsync(HasStopped, shutdown.Stranded).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (shutdown.Stranded.IsCancellationRequested)
        {
            var job = await FirstAsync(job => job.Status != JobStatus.Running, shutdown.Signalled).ConfigureAwait(false);
            if (HasStopped(job)) return job;
            throw new OperationCanceledException($"This process stops. The job '{Name}/{Id}' is stored, and runs after the restart.");
        }

        ValueTask<JobDescription> FirstAsync(Func<JobDescription, bool> isAwaited, CancellationToken stopping)
            => ObserveUntilAsync(stopping, cancellationToken).FirstAsync(isAwaited, cancellationToken);

        static bool HasStopped(JobDescription job) => job.IsFinal || job is { Status: JobStatus.Failed, NextRunAt: null };
    }

    /// <summary>Returns the deadlock of the calling grain; null if the grain's request ends without one.</summary>
    private async Task<Refusal?> FindDeadlockAsync(CancellationToken cancellationToken)
    {
        // Only an observer waits for a job that does not exist yet.
        var job = await ObserveAsync(cancellationToken).FirstAsync(cancellationToken).ConfigureAwait(false);
        var command = new AwaitDeadlock { Name = Name, Id = job.StoredId };
        while (BlockingRequest.BlockedGrain is { } grain)
        {
            WaitingGrain.Enter(grain);
            var reply = await _calls.Calls.ReadAsync(PollAsync, cancellationToken, ObserveRecord.Wait).ConfigureAwait(false);

            // If the request has ended meanwhile, this wait was in the background, and something else has kept the grain busy.
            if (reply.Refusal is not null) return BlockingRequest.BlockedGrain is null ? null : reply.Refusal;
        }

        return null;

        Task<JobReply> PollAsync(CancellationToken attempt) => _calls.GrainOf(command.Id).PollAsync(command, attempt);
    }
}
