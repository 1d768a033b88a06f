using Actors.Tests.Doors;
using Actors.Tests.Doors.Leaders;

namespace Actors.Tests.Specs;

/// <summary>The promises of a role, by the .NET client, from outside the silo.</summary>
[Collection(DoorNode.Name)]
public sealed class LeaderSpecThroughClient(DoorNode node) : LeaderSpec(new LeaderThroughClient(node.Client));
