using Actors.Tests.Doors;
using Actors.Tests.Doors.Leaders;

namespace Actors.Tests.Specs;

/// <summary>The promises of a role, by a user's grain whose caller is on another silo.</summary>
[Collection(DoorNode.Name)]
public sealed class LeaderSpecThroughGrain(DoorNode node) : LeaderSpec(new LeaderThroughClient(node.FromGrain));
