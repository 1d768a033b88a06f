using Actors.Tests.Doors;
using Actors.Tests.Doors.Entities;

namespace Actors.Tests.Specs;

/// <summary>The promises of an entity, over HTTP.</summary>
[Collection(DoorNode.Name)]
public sealed class EntitySpecOverHttp(DoorNode node) : EntitySpec(new EntityOverHttp(node.Http));
