using Actors.Tests.Doors;
using Actors.Tests.Doors.Leaders;

namespace Actors.Tests.Specs;

/// <summary>The promises of a role, by its grain, from inside the silo.</summary>
[Collection(DoorNode.Name)]
public sealed class LeaderSpecInSilo(DoorNode node) : LeaderSpec(new LeaderInSilo(node.Grains));
