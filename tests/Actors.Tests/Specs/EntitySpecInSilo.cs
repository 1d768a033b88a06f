using Actors.Tests.Doors;
using Actors.Tests.Doors.Entities;

namespace Actors.Tests.Specs;

/// <summary>The promises of an entity, by its grain, from inside the silo.</summary>
[Collection(DoorNode.Name)]
public sealed class EntitySpecInSilo(DoorNode node) : EntitySpec(new EntityInSilo(node.Grains));
