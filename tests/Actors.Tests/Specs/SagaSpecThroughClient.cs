using Actors.Tests.Doors;
using Actors.Tests.Doors.Entities;
using Actors.Tests.Doors.Sagas;

namespace Actors.Tests.Specs;

/// <summary>The promises of a saga, by the .NET client, from outside the silo.</summary>
[Collection(DoorNode.Name)]
public sealed class SagaSpecThroughClient(DoorNode node) : SagaSpec(new SagaThroughClient(node.Client), new EntityThroughClient(node.Client));
