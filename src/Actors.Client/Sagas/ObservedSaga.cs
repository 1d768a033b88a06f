using Actors.Calls;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>The calls that observe one saga.</summary>
internal sealed class ObservedSaga(GrainCalls calls, string definition, string id) : IObservedRecord<SagaDescription>
{
    public string Name { get; } = $"{definition}/{id}";

    private IObservedSagaGrain Grain => calls.Grain<IObservedSagaGrain>(SagaKeys.Kind(definition), id);

    public async Task<Observation<SagaDescription>?> WaitAsync(long seenVersion, CancellationToken cancellationToken)
    {
        var reply = await Grain.ObserveAsync(new ObserveRecord(seenVersion), cancellationToken).ConfigureAwait(false);
        return reply is null ? null : Accept(reply);
    }

    public async Task<Observation<SagaDescription>> ReadAsync(CancellationToken cancellationToken)
    {
        var request = new ObserveRecord(SeenVersion: null);
        return Accept((await calls.ReadAsync(attempt => Grain.ObserveAsync(request, attempt), cancellationToken).ConfigureAwait(false))!);
    }

    public Refusal? RefuseAbsence()
        => new(ActorsErrorCode.NotFound, $"The saga '{Name}' no longer exists. Its retention has ended, or it was lost in a restore.");

    public ActorsException ExceptionOf(Refusal refusal) => new(refusal);

    internal Observation<SagaDescription> Accept(SagaReply reply) => reply switch
    {
        SagaReply.Done { Saga.IsPurged: true }
            => throw ExceptionOf(new Refusal(ActorsErrorCode.Purged, $"The saga '{Name}' has ended, and was purged. It will not change.")),
        SagaReply.Done done => new(done.Saga, done.Saga.Version, done.Saga.IsFinal),
        SagaReply.Refused { Refusal.Code: ActorsErrorCode.NotFound } => Observation<SagaDescription>.Absent,
        SagaReply.Refused refused => throw ExceptionOf(refused.Refusal),
        _ => throw new InvalidOperationException($"Unknown reply {reply.GetType().Name}. Update the client."),
    };
}
