using Actors.Tests.Doors;
using Actors.Tests.Doors.Entities;
using Actors.Tests.Doors.Sagas;

namespace Actors.Tests.Specs;

/// <summary>The promises of a saga, by its grain, from inside the silo.</summary>
[Collection(DoorNode.Name)]
public sealed class SagaSpecInSilo(DoorNode node) : SagaSpec(new SagaInSilo(node.Grains), new EntityInSilo(node.Grains));
