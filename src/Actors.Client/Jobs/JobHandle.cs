using System.Runtime.CompilerServices;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Describes, observes, cancels and retries one job. Get it from <see cref="JobClient"/>.</summary>
public sealed class JobHandle
{
    internal JobHandle(SagaHandle saga) => Saga = saga;

    /// <summary>The job's name.</summary>
    public string Name => Saga.Definition;

    /// <summary>The job's id.</summary>
    public string Id => Saga.Id;

    internal SagaHandle Saga { get; }

    /// <summary>Returns the job.</summary>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.NotFound"/>: it does not exist. A job from <c>db.Enqueue</c> exists shortly after its commit.
    /// </exception>
    public Task<JobDescription> DescribeAsync(CancellationToken cancellationToken = default)
        => AsJobAsync(Saga.DescribeAsync(cancellationToken));

    /// <summary>Waits until the job has succeeded, has failed or was cancelled. It also waits for a job that does not exist yet.</summary>
    public async Task<JobDescription> WaitAsync(CancellationToken cancellationToken = default)
        => await ObserveAsync(cancellationToken)
            .FirstAsync(job => job.IsFinal || job.Status == JobStatus.Failed, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>
    /// Returns the job now, and after each change of its status, attempts or progress, until it has succeeded or was cancelled. It waits
    /// for a job that does not exist yet. Changes in quick succession may be returned as one.
    /// </summary>
    /// <exception cref="ActorsException">The job is not registered or was purged, or the service does not respond.</exception>
    public async IAsyncEnumerable<JobDescription> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var sagas = Saga.ObserveAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        await using (sagas.ConfigureAwait(false))
        {
            while (await InWordsOfJobsAsync(sagas.MoveNextAsync().AsTask()).ConfigureAwait(false)) yield return Describe(sagas.Current);
        }
    }

    /// <summary>
    /// Cancels the job. If its method runs, the token is signalled, and the job is cancelled when the method throws. If the method still
    /// returns, the job has succeeded. Nothing is undone.
    /// </summary>
    /// <exception cref="ActorsException">
    /// The job has succeeded (<see cref="ActorsErrorCode.SagaNotCancellable"/>), or does not exist.
    /// </exception>
    public Task<JobDescription> CancelAsync(string? reason = null, CancellationToken cancellationToken = default)
        => ActAsync(() => Saga.CancelAsync(reason, cancellationToken), cancellationToken);

    /// <summary>
    /// Runs a job that has failed, or waits for its time or next attempt, as soon as its limits allow. It gets all its attempts again.
    /// </summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.SagaActionConflict"/>: the job runs, or has ended.</exception>
    public Task<JobDescription> RetryAsync(string? reason = null, CancellationToken cancellationToken = default)
        => ActAsync(() => Saga.RetryAsync(reason, cancellationToken), cancellationToken);

    internal JobDescription Describe(SagaDescription saga) => JobDescription.Of(saga) ?? throw new ActorsException(
        new Refusal(ActorsErrorCode.NotFound, $"'{Name}/{Id}' is a saga, and no job."));

    /// <summary>Reads the job first, so that a saga with its name and id is left alone.</summary>
    internal async Task<JobDescription> ActAsync(Func<Task<SagaDescription>> action, CancellationToken cancellationToken)
    {
        await DescribeAsync(cancellationToken).ConfigureAwait(false);
        return await AsJobAsync(action()).ConfigureAwait(false);
    }

    private async Task<JobDescription> AsJobAsync(Task<SagaDescription> call)
        => Describe(await InWordsOfJobsAsync(call).ConfigureAwait(false));

    private async Task<T> InWordsOfJobsAsync<T>(Task<T> call)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (ActorsException refused) when (Reword(refused.Code) is { } detail)
        {
            throw new ActorsException(refused.Refusal with { Detail = detail });
        }
    }

    private string? Reword(ActorsErrorCode code) => code switch
    {
        ActorsErrorCode.NotFound => $"The job '{Name}/{Id}' does not exist. A job from db.Enqueue arrives shortly after its commit, "
            + "so cancel it with db.CancelJob.",
        ActorsErrorCode.UnknownSagaDefinition => $"Unknown job '{Name}'. Check its name, or register its class with AddJob.",
        ActorsErrorCode.Purged => $"The job '{Name}/{Id}' has ended, and was purged.",
        _ => null,
    };
}
