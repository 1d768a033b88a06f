using Actors.Tests.Doors;
using Actors.Tests.Doors.Locks;

namespace Actors.Tests.Specs;

/// <summary>The promises of a lock, by the .NET client, from outside the silo.</summary>
[Collection(DoorNode.Name)]
public sealed class LockSpecThroughClient(DoorNode node) : LockSpec(new LockThroughClient(node.Client));
