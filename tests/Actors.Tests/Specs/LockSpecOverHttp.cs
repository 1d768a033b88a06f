using Actors.Tests.Doors;
using Actors.Tests.Doors.Locks;

namespace Actors.Tests.Specs;

/// <summary>The promises of a lock, over HTTP.</summary>
[Collection(DoorNode.Name)]
public sealed class LockSpecOverHttp(DoorNode node) : LockSpec(new LockOverHttp(node.Http));
