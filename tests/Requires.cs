using Actors.Tests.Support;

namespace Actors;

/// <summary>Skips a test, with the reason, on a machine that cannot run it. <c>.ci/run</c> counts a skipped test as failed.</summary>
internal static class Requires
{
    /// <summary>The test needs Linux, and these programs.</summary>
    internal static void Linux(params string[] programs)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "This test needs Linux.");
        Programs(programs);
    }

    /// <summary>The test needs a POSIX shell or signals, and these programs.</summary>
    internal static void Posix(params string[] programs)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "This test needs a POSIX shell or signals.");
        Programs(programs);
    }

    internal static void Programs(params string[] programs)
    {
        foreach (var program in programs)
        {
            Assert.SkipUnless(ServerBinaries.IsOnPath(program), $"{program} is missing. Install it to run this test.");
        }
    }
}
