using Actors.Calls;
using Actors.Records;

namespace Actors.Entities;

/// <summary>The calls that observe one entity.</summary>
internal sealed class ObservedEntity(GrainCalls calls, string type, string id) : IObservedRecord<EntityDescription>
{
    public string Name { get; } = $"{type}/{id}";

    private IObservedEntityGrain Grain => calls.Grain<IObservedEntityGrain>(EntityAttribute.KindOf(type), id);

    public async Task<Observation<EntityDescription>?> WaitAsync(long seenVersion, CancellationToken cancellationToken)
    {
        var reply = await Grain.ObserveAsync(new ObserveRecord(seenVersion), cancellationToken).ConfigureAwait(false);
        return reply is null ? null : Accept(reply);
    }

    public async Task<Observation<EntityDescription>> ReadAsync(CancellationToken cancellationToken)
    {
        var request = new ObserveRecord(SeenVersion: null);
        return Accept((await calls.ReadAsync(attempt => Grain.ObserveAsync(request, attempt), cancellationToken).ConfigureAwait(false))!);
    }

    public Refusal? RefuseAbsence() => null;

    public ActorsException ExceptionOf(Refusal refusal)
        => refusal.Code.IsTransient() ? new ActorsException(refusal) : new EntityRefusedException(type, id, refusal);

    private Observation<EntityDescription> Accept(EntityReply reply) => reply switch
    {
        EntityReply.Found found => new(found.Entity, found.Entity.Version),
        EntityReply.Refused { Refusal.Code: ActorsErrorCode.NotFound } => Observation<EntityDescription>.Absent,
        EntityReply.Refused refused => throw ExceptionOf(refused.Refusal),
        _ => throw new InvalidOperationException($"Unknown reply {reply.GetType().Name}. Update the client."),
    };
}
