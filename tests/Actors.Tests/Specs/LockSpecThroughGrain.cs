using Actors.Tests.Doors;
using Actors.Tests.Doors.Locks;

namespace Actors.Tests.Specs;

/// <summary>The promises of a lock, by a user's grain whose caller is on another silo.</summary>
[Collection(DoorNode.Name)]
public sealed class LockSpecThroughGrain(DoorNode node) : LockSpec(new LockThroughClient(node.FromGrain));
