using Actors.Tests.Doors;
using Actors.Tests.Doors.Entities;
using Actors.Tests.Doors.Sagas;

namespace Actors.Tests.Specs;

/// <summary>The promises of a saga, over HTTP.</summary>
[Collection(DoorNode.Name)]
public sealed class SagaSpecOverHttp(DoorNode node) : SagaSpec(new SagaOverHttp(node.Http), new EntityOverHttp(node.Http));
