using Actors.Tests.Doors;
using Actors.Tests.Doors.Entities;
using Actors.Tests.Doors.Sagas;

namespace Actors.Tests.Specs;

/// <summary>The promises of a saga, by a user's grain whose caller is on another silo.</summary>
[Collection(DoorNode.Name)]
public sealed class SagaSpecThroughGrain(DoorNode node)
    : SagaSpec(new SagaThroughClient(node.FromGrain), new EntityThroughClient(node.FromGrain));
