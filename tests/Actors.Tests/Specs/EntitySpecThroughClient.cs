using Actors.Tests.Doors;
using Actors.Tests.Doors.Entities;

namespace Actors.Tests.Specs;

/// <summary>The promises of an entity, by the .NET client, from outside the silo.</summary>
[Collection(DoorNode.Name)]
public sealed class EntitySpecThroughClient(DoorNode node) : EntitySpec(new EntityThroughClient(node.Client));
