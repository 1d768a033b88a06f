using Actors.Testing;

namespace Actors.Tests.Support;

/// <summary>Free loopback ports for the suites that see no internals.</summary>
public static class FreePorts
{
    public static int Next() => LoopbackPorts.Next();
}
