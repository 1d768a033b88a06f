using Actors.Calls;
using Actors.Commands;
using Actors.Records;

namespace Actors.Entities;

/// <summary>A grain that owns one entity. Its key is "type/id".</summary>
[Alias("Actors.Entities.IEntityGrain")]
internal interface IEntityGrain : IRecordGrain, ICommandGrain
{
    /// <summary>Returns the entity. The read is linearizable: the store confirms that the state in memory is current.</summary>
    [Alias("Describe")]
    Task<EntityReply> DescribeAsync(CancellationToken cancellationToken);
}

/// <summary>An entity that can be observed.</summary>
[Alias("Actors.Entities.IObservedEntityGrain")]
internal interface IObservedEntityGrain : IGrainWithStringKey
{
    /// <summary>Returns the entity when it differs from what the caller has seen, or null after the wait.</summary>
    [Alias("Observe"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<EntityReply?> ObserveAsync(ObserveRecord request, CancellationToken cancellationToken);
}
