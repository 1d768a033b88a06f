using Actors.Records;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>The calls that observe one job. Until the job exists, it is unknown whether its id is an id or a tenant's key.</summary>
/// <param name="job">The job, as its caller has named it.</param>
internal sealed class ObservedJob(SagaHandle job) : IObservedRecord<SagaDescription>
{
    private readonly ObservedSaga _named = new(job.Calls, job.Definition, job.Id);
    private ObservedSaga? _found;

    public string Name => _named.Name;

    public async Task<Observation<SagaDescription>?> WaitAsync(long seenVersion, CancellationToken cancellationToken)
    {
        if (_found is not null) return await _found.WaitAsync(seenVersion, cancellationToken).ConfigureAwait(false);

        await AwaitCreationAsync(cancellationToken).ConfigureAwait(false);
        return await ReadAsync(cancellationToken).ConfigureAwait(false);
    }

    public async Task<Observation<SagaDescription>> ReadAsync(CancellationToken cancellationToken)
    {
        if (_found is not null) return await _found.ReadAsync(cancellationToken).ConfigureAwait(false);

        var observation = _named.Accept(await job.FindJobAsync(cancellationToken).ConfigureAwait(false));
        if (observation.Value is { } saga) _found = At(saga.Id);
        return observation;
    }

    public Refusal? RefuseAbsence() => _named.RefuseAbsence();

    public ActorsException ExceptionOf(Refusal refusal) => _named.ExceptionOf(refusal);

    private ObservedSaga At(string id) => new(job.Calls, job.Definition, id);

    /// <summary>Returns when the job may exist, or after one wait of an observer.</summary>
    private async Task AwaitCreationAsync(CancellationToken cancellationToken)
    {
        if (Tenants.Current is not { } tenant || ScopedKeys.IsScoped(job.Id))
        {
            await _named.WaitAsync(seenVersion: 0, cancellationToken).ConfigureAwait(false);
            return;
        }

        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var byKey = At(ScopedKeys.IdOf(job.Id, tenant)).WaitAsync(seenVersion: 0, over.Token);
        var byId = _named.WaitAsync(seenVersion: 0, over.Token);
        await Task.WhenAny(byKey, byId).ConfigureAwait(false);

        // The id is refused at once while another tenant has it. The read that follows decides whether that matters.
        if (!byId.IsCompletedSuccessfully) await byKey.ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        await ((Task)Task.WhenAll(byKey, byId)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
