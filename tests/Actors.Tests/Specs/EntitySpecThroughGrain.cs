using Actors.Tests.Doors;
using Actors.Tests.Doors.Entities;

namespace Actors.Tests.Specs;

/// <summary>The promises of an entity, by a user's grain whose caller is on another silo.</summary>
[Collection(DoorNode.Name)]
public sealed class EntitySpecThroughGrain(DoorNode node) : EntitySpec(new EntityThroughClient(node.FromGrain));
