using Actors.Tests.Doors;
using Actors.Tests.Doors.Leaders;

namespace Actors.Tests.Specs;

/// <summary>The promises of a role, over HTTP.</summary>
[Collection(DoorNode.Name)]
public sealed class LeaderSpecOverHttp(DoorNode node) : LeaderSpec(new LeaderOverHttp(node.Http));
