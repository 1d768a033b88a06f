using Actors.Tests.Doors;
using Actors.Tests.Doors.Locks;

namespace Actors.Tests.Specs;

/// <summary>The promises of a lock, by its grain, from inside the silo.</summary>
[Collection(DoorNode.Name)]
public sealed class LockSpecInSilo(DoorNode node) : LockSpec(new LockInSilo(node.Grains));
